package io.replicatedlog.settings;

/**
 * The part of the heap that may be used for the bodies of requests and responses. The rest is for the server (about 100 MiB),
 * replication, the indexes, and the gaps that G1 leaves between large arrays.
 */
public final class BodyHeap {

    /** The bytes of a JSON object beside its message, rounded up. */
    private static final int FRAME_BYTES = 4096;

    private static final long MIB = 1024 * 1024;

    /** Enough for a message of 1 MiB in which every character is escaped. */
    private static final long MIN_SHARE_BYTES = 32 * MIB;

    private BodyHeap() {}

    /** The heap that all bodies may use together. */
    public static long share(long heapBytes) {
        return Math.max(heapBytes / 8 * 5 - 128 * MIB, MIN_SHARE_BYTES);
    }

    /**
     * The heap that parsing a JSON body needs, the body included: its text, its values in UTF-8, the parser's buffer,
     * and the longest value as text. The buffer has two bytes per character; it is doubled, by copying, until the
     * longest value and the next character fit.
     *
     * @param characters of the body
     * @param longest value, in characters
     * @param isWide whether the body has a character outside Latin-1; then each character takes two bytes
     */
    public static long toParse(long bodyBytes, long characters, long longest, boolean isWide) {
        int width = isWide ? 2 : 1;
        long buffer = Long.highestOneBit(longest) << 1;
        return bodyBytes + width * characters + 2 * buffer + Math.max(buffer, width * longest);
    }

    /** The largest message that can be read and parsed, if all its characters are in Latin-1. */
    static long largestMessage(long heapBytes) {
        long fits = 0;
        for (long step = Long.highestOneBit(share(heapBytes)); step > 0; step /= 2) {
            long more = fits + step + FRAME_BYTES;
            if (more + toParse(more, more, fits + step, false) <= share(heapBytes)) {
                fits += step;
            }
        }
        return fits;
    }

    /** The largest body that can be read. Parsing it may need more heap than there is, depending on its content. */
    static long largestRequest(long heapBytes) {
        return heapBytes / 4;
    }
}
