package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.syntax.TextEncoding;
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

    /** More zero bytes than UTF-32 has between two letters. */
    private static final byte[] GAP = new byte[4];

    private BodyText() {}

    /** Receives the place of bytes that are not UTF-8. */
    interface InvalidBytes {
        void at(int from, int until);
    }

    /**
     * A byte-order mark wins over the declared charset. A byte that should be UTF-8 and is not is read as Latin-1, so it is
     * not lost, and the other characters do not change.
     *
     * @param declared {@code null} for none
     * @param keepsInvalid whether zero bytes count as text, and invalid bytes of another charset become U+FFFD
     * @param heap reserves bytes for a copy
     * @throws BadRequestProblem if the body is no text in that charset
     */
    static byte[] utf8(byte[] body, String declared, boolean keepsInvalid, LongConsumer heap) {
        if (body.length > 1 && body[0] == 0x1F && body[1] == (byte) 0x8B) {
            throw refusal("The body is gzip; send it with Content-Encoding: gzip");
        }
        TextEncoding marked = TextEncoding.of(body);
        int mark = marked.markBytes();
        Charset charset = mark > 0 ? marked.charset() : charset(declared);
        int invalid = firstInvalid(ByteBuffer.wrap(body), charset);
        if (!charset.equals(UTF_8)) {
            if (invalid >= 0 && !keepsInvalid) {
                throw refusal("Byte " + (invalid + 1) + " of the body is not valid " + charset.name());
            }
            heap.accept((long) COPIES * body.length);
            return JsonBody.utf8(new String(body, mark, body.length - mark, charset));
        }
        if (!keepsInvalid) {
            refuseUnmarkedUtf16(body);
        }
        if (invalid < 0 && mark == 0) {
            return body;
        }
        heap.accept((long) COPIES * body.length);
        return mend(body, mark);
    }

    /** The text of a header, whose bytes the server has read as Latin-1. */
    static String ofHeader(String value) {
        return new String(mend(value.getBytes(ISO_8859_1), 0), UTF_8);
    }

    private static byte[] mend(byte[] body, int start) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(body.length);
        int[] copied = {start};
        forEachInvalid(body, start, body.length, (from, until) -> {
            text.write(body, copied[0], from - copied[0]);
            text.writeBytes(new String(body, from, until - from, ISO_8859_1).getBytes(UTF_8));
            copied[0] = until;
        });
        text.write(body, copied[0], body.length - copied[0]);
        return text.toByteArray();
    }

    static void forEachInvalid(byte[] text, int from, int until, InvalidBytes found) {
        int first = from;
        while (first < until && text[first] >= 0) {
            first++;
        }
        if (first == until) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(text, first, until - first);
        CharsetDecoder decoder = UTF_8.newDecoder();
        CharBuffer window = window(in);
        while (in.hasRemaining()) {
            CoderResult result = decoder.decode(in, window.clear(), true);
            if (result.isError()) {
                found.at(in.position(), in.position() + result.length());
                in.position(in.position() + result.length());
            }
        }
    }

    private static Charset charset(String declared) {
        try {
            return declared == null || "us-ascii".equalsIgnoreCase(declared) ? UTF_8 : Charset.forName(declared);
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE, "The charset in Content-Type is unknown; send UTF-8");
        }
    }

    /**
     * Such a body is often valid UTF-8, with a zero byte after each letter. Zero bytes before a line do not count: a log file
     * has them if it was truncated under its writer.
     */
    private static void refuseUnmarkedUtf16(byte[] body) {
        int sample = 0;
        int zeros = 0;
        boolean isBeforeLine = true;
        for (int i = 0; i < body.length && sample < SAMPLE_BYTES; i++) {
            if (body[i] != 0 || !isBeforeLine) {
                sample++;
                zeros += body[i] == 0 ? 1 : 0;
                isBeforeLine = body[i] == '\n'
                        && Arrays.equals(body, i + 1, Math.min(i + 1 + GAP.length, body.length), GAP, 0, GAP.length);
            }
        }
        if (zeros > 0 && 3 * zeros >= sample) {
            throw refusal("The body has many zero bytes, as in UTF-16 or binary data; send UTF-8, or name the"
                    + " charset in Content-Type");
        }
    }

    /** The position of the first byte that is not text; -1 if there is none. */
    private static int firstInvalid(ByteBuffer in, Charset charset) {
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer window = window(in);
        CoderResult result;
        do {
            result = decoder.decode(in, window.clear(), true);
        } while (result.isOverflow());
        return result.isError() ? in.position() : -1;
    }

    private static CharBuffer window(ByteBuffer in) {
        return CharBuffer.allocate(Math.min(in.remaining() + 2, WINDOW_CHARS));
    }

    private static BadRequestProblem refusal(String detail) {
        return new BadRequestProblem(ProblemType.BAD_REQUEST, detail);
    }
}
