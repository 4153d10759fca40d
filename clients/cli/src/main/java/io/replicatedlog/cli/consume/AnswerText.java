package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;

/**
 * The start of the body of a web service's answer.
 *
 * @param isWhole false if the body has broken off
 */
record AnswerText(String text, boolean isWhole) {

    private static final int KEPT_BYTES = 600;

    /** Reads the whole body. The status alone decides about the entry, so no body makes this method fail. */
    static AnswerText of(HttpEntity body) {
        if (body == null) {
            return new AnswerText("", true);
        }
        String encoding = Objects.requireNonNullElse(body.getContentEncoding(), "identity")
                .strip()
                .toLowerCase(Locale.ROOT);
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        boolean isWhole;
        try {
            InputStream sent = body.getContent();
            copyStart(sent, encoding, start);
            sent.transferTo(OutputStream.nullOutputStream());
            isWhole = true;
        } catch (IOException e) {
            isWhole = false;
        }
        return new AnswerText(start.toString(charset(body)), isWhole);
    }

    private static void copyStart(InputStream sent, String encoding, OutputStream start) throws IOException {
        InputStream plain = switch (encoding) {
            case "", "identity" -> sent;
            case "gzip", "x-gzip" -> new GZIPInputStream(sent);
            case "deflate" -> new InflaterInputStream(sent);
            default -> new ByteArrayInputStream("(a body in an encoding that consume cannot read)".getBytes(UTF_8));
        };
        for (int left = KEPT_BYTES, next = plain.read(); next >= 0; next = --left > 0 ? plain.read() : -1) {
            start.write(next);
        }
    }

    private static Charset charset(HttpEntity body) {
        try {
            return ContentType.getCharset(ContentType.parseLenient(body.getContentType()), UTF_8);
        } catch (IllegalArgumentException e) {
            return UTF_8;
        }
    }
}
