package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Buffered lines for standard output, in UTF-8. Thread-safe. */
final class Lines implements AutoCloseable {

    private static final int BUFFER_CHARS = 64 * 1024;
    private static final int FILE_TYPE = 0xF000;
    private static final int PIPE = 0x1000;

    private final Writer out;
    private final boolean isEscaped;

    /** The reader of the pipe has ended, as {@code head} does. That is no failure. */
    static final class ReaderGone extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param isEscaped whether lines become {@link #printable} */
    Lines(OutputStream out, boolean isEscaped) {
        this.out = new BufferedWriter(new OutputStreamWriter(out, UTF_8), BUFFER_CHARS);
        this.isEscaped = isEscaped;
    }

    /** Replaces control characters, except tabs, and overrides of the writing direction by their escapes in JSON. */
    static String printable(String text) {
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

    synchronized void write(String line) {
        try {
            out.write(isEscaped ? printable(line) : line);
            out.write('\n');
        } catch (IOException e) {
            throw failure(e);
        }
    }

    synchronized void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Leaves standard output open. */
    @Override
    public void close() {
        flush();
    }

    private static RuntimeException failure(IOException e) {
        return "Broken pipe".equals(e.getMessage()) || isPipe()
                ? new ReaderGone()
                : new CommandFailure("Cannot write the output: " + e.getMessage());
    }

    /** The text of an error depends on the user's language. */
    private static boolean isPipe() {
        try {
            return ((Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE) == PIPE;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
