package io.replicatedlog.reading;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.UnaryOperator;

/**
 * Writes text as UTF-8, in pieces of a few kilobytes. So a client that does not read keeps no second copy of a large message in memory. Not
 * thread-safe.
 */
public final class TextOutput {

    private static final int PIECE_CHARS = 8_192;

    private final OutputStream out;
    private final StringBuilder piece = new StringBuilder(256);

    public TextOutput(OutputStream out) {
        this.out = out;
    }

    public TextOutput append(long number) {
        piece.append(number);
        return this;
    }

    public TextOutput append(String text) throws IOException {
        if (text.length() > PIECE_CHARS) {
            return append(text, UnaryOperator.identity());
        }
        piece.append(text);
        sendIfFull();
        return this;
    }

    /** @param change maps each part of the text */
    TextOutput append(String text, UnaryOperator<String> change) throws IOException {
        for (int from = 0; from < text.length(); ) {
            int until = endOfPart(text, from);
            piece.append(change.apply(text.substring(from, until)));
            sendIfFull();
            from = until;
        }
        return this;
    }

    /** Writes a string of JSON. */
    public TextOutput quote(String text) throws IOException {
        piece.append('"');
        for (int from = 0; from < text.length(); ) {
            int until = endOfPart(text, from);
            piece.append(JsonStringEncoder.getInstance().quoteAsString(text.substring(from, until)));
            sendIfFull();
            from = until;
        }
        piece.append('"');
        return this;
    }

    /** Splits no character. */
    private static int endOfPart(String text, int from) {
        int until = Math.min(text.length(), from + PIECE_CHARS);
        return until < text.length() && Character.isLowSurrogate(text.charAt(until)) ? until + 1 : until;
    }

    private void sendIfFull() throws IOException {
        if (piece.length() >= PIECE_CHARS) {
            send();
        }
    }

    private void send() throws IOException {
        out.write(piece.toString().getBytes(UTF_8));
        piece.setLength(0);
    }

    /** Does not close the stream, which belongs to the server. */
    public void flush() throws IOException {
        if (!piece.isEmpty()) {
            send();
        }
        out.flush();
    }
}
