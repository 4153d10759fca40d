package io.replicatedlog.http;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The content of all members of a gzip body (RFC 1952). It ends only where the body ends after a whole member; anything else
 * is an exception. No library can promise that. {@code GZIPInputStream} takes a pause, a damaged header or a failed read after a
 * member for the end. Commons Compress ignores the checksum of a header, and rejects the padding that senders add.
 *
 * <p>The body is first read by the first {@code read}, which may block. Not thread-safe.
 */
final class GzipBody extends InputStream {

    /** The most by which a body may be longer than its content. Headers and empty blocks give a reader nothing to count. */
    static final int MAX_OVERHEAD_BYTES = 8 << 20;

    private static final int BUFFER_BYTES = 4096;

    /** The two identifying bytes, and the method "deflate". */
    private static final int[] START = {0x1F, 0x8B, 8};

    private static final int HAS_HEADER_CHECKSUM = 2;
    private static final int HAS_EXTRA = 4;
    private static final int HAS_NAME = 8;
    private static final int HAS_COMMENT = 16;

    /** The time of modification, the level of compression, and the operating system. */
    private static final int UNUSED_HEADER_BYTES = 6;

    private final InputStream body;
    private final LongSupplier nanoTime;
    private final ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final CRC32 checksum = new CRC32();

    /** {@code null} before the first read. */
    private Inflater inflater;

    private long startNs;
    private long overheadBytes;
    private boolean hasEnded;

    GzipBody(InputStream body, LongSupplier nanoTime) {
        this.body = body;
        this.nanoTime = nanoTime;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /**
     * @throws BadRequestProblem if the body is not gzip, or exceeds {@link #MAX_OVERHEAD_BYTES}
     * @throws EOFException if the body ends inside a member
     * @throws SocketTimeoutException if the body takes longer than {@link BodyReader#MAX_S}
     */
    @Override
    public int read(byte[] into, int from, int most) throws IOException {
        if (most == 0) {
            return 0;
        }
        if (inflater == null) {
            startNs = nanoTime.getAsLong();
            inflater = new Inflater(true);
            readHeader();
        }
        while (!hasEnded) {
            int length = inflate(into, from, most);
            if (length > 0) {
                return length;
            }
            if (inflater.finished()) {
                endMember();
            } else {
                requireInput();
            }
        }
        return -1;
    }

    private int inflate(byte[] into, int from, int most) {
        try {
            inflater.setInput(input);
            int length = inflater.inflate(into, from, most);
            checksum.update(into, from, length);
            overheadBytes -= length;
            return length;
        } catch (DataFormatException e) {
            throw invalid();
        }
    }

    private void readHeader() throws IOException {
        checksum.reset();
        for (int expected : START) {
            require(headerByte() == expected);
        }
        int flags = headerByte();
        skipInHeader(UNUSED_HEADER_BYTES);
        if ((flags & HAS_EXTRA) != 0) {
            skipInHeader(headerByte() | headerByte() << 8);
        }
        int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT));
        while (texts > 0) {
            texts -= headerByte() == 0 ? 1 : 0;
        }
        if ((flags & HAS_HEADER_CHECKSUM) != 0) {
            require((short) number(Short.BYTES) == (short) checksum.getValue());
        }
        checksum.reset();
    }

    private void endMember() throws IOException {
        require(number(Integer.BYTES) == (int) checksum.getValue());
        require(number(Integer.BYTES) == (int) inflater.getBytesWritten());
        // Zero bytes and line ends are padding: senders add them, and they contain no data.
        while (hasInput() && "\0\r\n".indexOf(input.get(input.position())) >= 0) {
            input.get();
        }
        if (input.hasRemaining()) {
            inflater.reset();
            readHeader();
        } else {
            hasEnded = true;
            inflater.end();
        }
    }

    private void skipInHeader(int bytes) throws IOException {
        for (int i = 0; i < bytes; i++) {
            headerByte();
        }
    }

    private int headerByte() throws IOException {
        int next = number(1);
        checksum.update(next);
        return next;
    }

    /** The lowest byte comes first. */
    private int number(int bytes) throws IOException {
        int number = 0;
        for (int i = 0; i < bytes; i++) {
            requireInput();
            number |= Byte.toUnsignedInt(input.get()) << Byte.SIZE * i;
        }
        return number;
    }

    private void requireInput() throws IOException {
        if (!hasInput()) {
            throw new EOFException("The body ends inside a member of gzip");
        }
    }

    /** Waits for a byte, or for the end of the body. */
    private boolean hasInput() throws IOException {
        while (!input.hasRemaining()) {
            int length = body.read(input.array());
            if (length < 0) {
                return false;
            }
            input.position(0).limit(length);
            overheadBytes += length;
            if (overheadBytes > MAX_OVERHEAD_BYTES) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE,
                        "The gzip body is more than " + MAX_OVERHEAD_BYTES
                                + " bytes longer than its content; compress it as one member");
            }
            if (nanoTime.getAsLong() - startNs > SECONDS.toNanos(BodyReader.MAX_S)) {
                throw new SocketTimeoutException("The gzip body has not ended in time");
            }
        }
        return true;
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw invalid();
        }
    }

    private static BadRequestProblem invalid() {
        return new BadRequestProblem(
                ProblemType.BAD_REQUEST, "The body is not valid gzip, although its Content-Encoding is gzip");
    }
}
