package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Divides an entry that exceeds the limit of a message into entries of the form {@code {"pieceOf":ID,"piece":1,"pieces":2,"text":…}}.
 * Other appends may come between two pieces, so each one names its event. The id is a digest, because a retry must repeat the same
 * messages.
 */
final class Pieces {

    private static final String START = "{\"pieceOf\":\"%s\",\"piece\":%s,\"pieces\":%s,\"text\":\"";
    private static final byte[] END = "\"}".getBytes(US_ASCII);

    private static final int FRAME_BYTES =
            String.format(Locale.ROOT, START, "x".repeat(Digest.CHARS), Integer.MAX_VALUE, Integer.MAX_VALUE)
                            .length()
                    + END.length;

    /** An append's JSON escapes each of them. */
    private static final int FRAME_QUOTES = 12;

    /** Two escapes exceed the longest character. */
    private static final int LEAST_ROOM_BYTES = 2 * EventParts.ESCAPE_BYTES;

    private final EventParts appends;

    /** The room for text in a message, and in the JSON of an append. */
    private final int messageRoom;

    private final int appendRoom;

    Pieces(EventParts appends) {
        this.appends = appends;
        this.messageRoom = appends.maxMessageBytes() - FRAME_BYTES;
        this.appendRoom = appends.maxQuotedBytes() - FRAME_BYTES - FRAME_QUOTES;
    }

    /** False if the limits are so low that a piece has no room for text. */
    boolean arePossible() {
        return Math.min(messageRoom, appendRoom) >= LEAST_ROOM_BYTES;
    }

    /** @param text is valid UTF-8 */
    void add(byte[] text, int from, int until) {
        int pieces = 0;
        for (int at = from; at < until; at = endOfPiece(text, at, until)) {
            pieces++;
        }
        String id = Digest.of(text, from, until);
        int at = from;
        for (int piece = 1; piece <= pieces; piece++) {
            int end = endOfPiece(text, at, until);
            byte[] start = String.format(Locale.ROOT, START, id, piece, pieces).getBytes(US_ASCII);
            byte[] quoted = JsonStringEncoder.getInstance().quoteAsUTF8(new String(text, at, end - at, UTF_8));
            byte[] entry = ByteBuffer.allocate(start.length + quoted.length + END.length)
                    .put(start)
                    .put(quoted)
                    .put(END)
                    .array();
            if (!appends.offer(entry, 0, entry.length)) {
                throw new IllegalStateException("A piece of an event does not fit");
            }
            at = end;
        }
    }

    /** A piece ends between two characters. An append escapes its text a second time, which at most doubles each escape. */
    private int endOfPiece(byte[] text, int from, int until) {
        int inMessage = 0;
        int inAppend = 0;
        for (int at = from; at < until; at++) {
            int size = EventParts.quotedSize(text[at]);
            inMessage += size;
            inAppend += size == 1 ? 1 : 2 * size;
            if (inMessage > messageRoom || inAppend > appendRoom) {
                return startOfCharacter(text, at);
            }
        }
        return until;
    }

    private static int startOfCharacter(byte[] text, int inside) {
        int at = inside;
        while ((text[at] & 0xC0) == 0x80) {
            at--;
        }
        return at;
    }
}
