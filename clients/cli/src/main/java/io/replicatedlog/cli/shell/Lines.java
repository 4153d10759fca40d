package io.replicatedlog.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;

/** Buffered lines for standard output, in UTF-8. Each write to the stream ends with a whole line. Thread-safe. */
public final class Lines implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 * 1024;

    private final OutputStream out;
    private final boolean isEscaped;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private long bufferedLines;
    private long bufferedMark = -1;

    /** After a signal, another thread closes this object while the command still writes. Those lines are dropped. */
    private boolean isClosed;

    /** The first failure; {@code null} for none. Every later call fails too, so that the output has no gap. */
    private IOException failure;

    private volatile long writtenLines;
    private volatile long writtenMark = -1;

    /** A write to standard output has failed. */
    public static class WriteFailure extends RuntimeException {

        private static final long serialVersionUID = 1;

        WriteFailure(String cause) {
            super(cause);
        }
    }

    /** The reader of the pipe has ended, as {@code head} does. That is no failure of a command whose work is its output. */
    public static final class ReaderGone extends WriteFailure {

        private static final long serialVersionUID = 1;

        public ReaderGone() {
            super("Broken pipe");
        }
    }

    /** @param isEscaped whether lines become {@link #printable} */
    Lines(OutputStream out, boolean isEscaped) {
        this.out = out;
        this.isEscaped = isEscaped;
    }

    /** Replaces control characters, except tabs, and overrides of the writing direction by their escapes in JSON. */
    public static String printable(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        for (char c : text.toCharArray()) {
            if (Character.isISOControl(c) && c != '\t' || c >= 0x202A && c <= 0x202E || c >= 0x2066 && c <= 0x2069) {
                shown.append(c == '\n' ? "\\n" : "\\u%04x".formatted((int) c));
            } else {
                shown.append(c);
            }
        }
        return shown.toString();
    }

    public void write(String line) {
        write(line, -1);
    }

    /** @param mark becomes the {@link #writtenMark} once the stream has the line; -1 keeps the last one */
    public synchronized void write(String line, long mark) {
        if (isClosed) {
            return;
        }
        buffer.writeBytes((isEscaped ? printable(line) : line).getBytes(UTF_8));
        buffer.write('\n');
        bufferedLines++;
        bufferedMark = mark < 0 ? bufferedMark : mark;
        if (buffer.size() >= BUFFER_BYTES) {
            flush();
        }
    }

    public synchronized void flush() {
        try {
            if (failure == null && buffer.size() > 0) {
                buffer.writeTo(out);
                out.flush();
                writtenLines = bufferedLines;
                writtenMark = bufferedMark;
            }
        } catch (IOException e) {
            failure = e;
        } finally {
            buffer.reset();
        }
        if (failure != null) {
            throw StandardOutput.isBrokenPipe(failure)
                    ? new ReaderGone()
                    : new WriteFailure(CommandFailure.explain(failure));
        }
    }

    /** The number of lines that the stream certainly has. Never waits. */
    long writtenLines() {
        return writtenLines;
    }

    /** The mark of the last of the {@link #writtenLines}. Never waits. */
    public OptionalLong writtenMark() {
        long mark = writtenMark;
        return mark < 0 ? OptionalLong.empty() : OptionalLong.of(mark);
    }

    /** Leaves standard output open. */
    @Override
    public synchronized void close() {
        isClosed = true;
        flush();
    }
}
