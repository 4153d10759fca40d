package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.function.LongConsumer;

/** Converts a body to UTF-8 without a byte-order mark. */
final class BodyText {

    /** A byte becomes up to two in a Java text, and three in UTF-8. */
    private static final int COPIES = 5;

    private static final int WINDOW_CHARS = 4096;
    private static final int SAMPLE_BYTES = 64;

    private BodyText() {}

    /**
     * A byte-order mark wins over the declared charset. A line that should be UTF-8 and is not is read as Latin-1, which loses
     * no byte.
     *
     * @param declared {@code null} for none
     * @param heap reserves bytes for a copy
     * @throws BadRequestProblem if the body is no text in that charset
     */
    static byte[] utf8(byte[] body, String declared, LongConsumer heap) {
        if (startsWith(body, 0x1F, 0x8B)) {
            throw refusal("The body is gzip; send it with Content-Encoding: gzip");
        }
        int mark = JsonBody.markLength(ByteBuffer.wrap(body));
        Charset charset = mark > 0 ? UTF_8 : charset(body, declared);
        int invalid = firstInvalid(ByteBuffer.wrap(body), charset);
        if (charset.equals(UTF_8)) {
            refuseUnmarkedUtf16(body);
            if (invalid < 0 && mark == 0) {
                return body;
            }
        } else if (invalid >= 0) {
            throw refusal("Byte " + (invalid + 1) + " of the body is not valid " + charset.name());
        }
        heap.accept((long) COPIES * body.length);
        return invalid < 0 ? JsonBody.utf8(new String(body, mark, body.length - mark, charset)) : mend(body, mark);
    }

    /** Converts the lines that are not UTF-8. A batch has lines of several programs, so the others must not change. */
    private static byte[] mend(byte[] body, int start) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(body.length);
        for (int from = start; from < body.length; ) {
            int until = from + 1;
            while (until < body.length && body[until - 1] != '\n') {
                until++;
            }
            if (firstInvalid(ByteBuffer.wrap(body, from, until - from), UTF_8) < 0) {
                text.write(body, from, until - from);
            } else {
                text.writeBytes(new String(body, from, until - from, ISO_8859_1).getBytes(UTF_8));
            }
            from = until;
        }
        return text.toByteArray();
    }

    private static Charset charset(byte[] body, String declared) {
        if (startsWith(body, 0xFF, 0xFE, 0, 0) || startsWith(body, 0, 0, 0xFE, 0xFF)) {
            return Charset.forName("UTF-32");
        }
        if (startsWith(body, 0xFF, 0xFE) || startsWith(body, 0xFE, 0xFF)) {
            return UTF_16;
        }
        try {
            return declared == null || "us-ascii".equalsIgnoreCase(declared) ? UTF_8 : Charset.forName(declared);
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE, "The charset in Content-Type is unknown; send UTF-8");
        }
    }

    /** Such a body is often valid UTF-8, with a zero byte after each letter. */
    private static void refuseUnmarkedUtf16(byte[] body) {
        int sample = Math.min(body.length, SAMPLE_BYTES);
        int zeros = 0;
        for (int i = 0; i < sample; i++) {
            zeros += body[i] == 0 ? 1 : 0;
        }
        if (zeros > 0 && 3 * zeros >= sample) {
            throw refusal("The body has many zero bytes, as in UTF-16 or binary data; send UTF-8, or name the"
                    + " charset in Content-Type");
        }
    }

    /** The position of the first byte that is not text; -1 if there is none. */
    private static int firstInvalid(ByteBuffer in, Charset charset) {
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer window = CharBuffer.allocate(Math.min(in.remaining() + 2, WINDOW_CHARS));
        CoderResult result;
        do {
            result = decoder.decode(in, window.clear(), true);
        } while (result.isOverflow());
        return result.isError() ? in.position() : -1;
    }

    private static boolean startsWith(byte[] body, int... bytes) {
        int[] start = new int[Math.min(body.length, bytes.length)];
        Arrays.setAll(start, i -> Byte.toUnsignedInt(body[i]));
        return Arrays.equals(start, bytes);
    }

    private static BadRequestProblem refusal(String detail) {
        return new BadRequestProblem(ProblemType.BAD_REQUEST, detail);
    }
}
