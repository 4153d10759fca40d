package io.replicatedlog.streams;

import io.replicatedlog.runtime.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The offsets of some consecutive entries of one stream; at least one. Immutable. */
final class OffsetRun {

    private static final int MAX_NUMBER_BYTES = 10;

    /** The offset of the entry of the stream before these; -1 if none is known. */
    private final long before;

    /** True if the stream was empty, or forgotten, when the first of these entries was appended. */
    private final boolean isBeginning;

    private final long[] offsets;

    OffsetRun(long before, boolean isBeginning, long... offsets) {
        this.before = before;
        this.isBeginning = isBeginning;
        this.offsets = offsets.clone();
    }

    OffsetRun with(long offset) {
        long[] longer = Arrays.copyOf(offsets, offsets.length + 1);
        longer[offsets.length] = offset;
        return new OffsetRun(before, isBeginning, longer);
    }

    int size() {
        return offsets.length;
    }

    long first() {
        return offsets[0];
    }

    long last() {
        return offsets[offsets.length - 1];
    }

    /** Returns whether the stream begins with this run, at or after an offset. */
    boolean beginsFrom(long offset) {
        return isBeginning && first() >= offset;
    }

    /** The last entry of the stream below an offset, or else before this run; -1 if none is known. */
    long lastBelow(long offset) {
        int below = countBelow(offset);
        return below == 0 ? before : offsets[below - 1];
    }

    /** The offsets in {@code [from, until)}. */
    long[] between(long from, long until) {
        return Arrays.copyOfRange(offsets, countBelow(from), countBelow(Math.max(from, until)));
    }

    private int countBelow(long offset) {
        int index = Arrays.binarySearch(offsets, offset);
        return index >= 0 ? index : -index - 1;
    }

    /** A flag, then the difference of each offset from the one before, 7 bits in a byte. */
    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(1 + MAX_NUMBER_BYTES * (1 + offsets.length));
        out.put((byte) (isBeginning ? 1 : 0));
        Varints.put(out, before + 1);
        for (int i = 0; i < offsets.length; i++) {
            Varints.put(out, offsets[i] - (i == 0 ? before : offsets[i - 1]));
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    static OffsetRun decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        boolean isBeginning = in.get() == 1;
        long before = Varints.get(in) - 1;
        long[] offsets = new long[in.remaining()];
        int count = 0;
        for (long offset = before; in.hasRemaining(); count++) {
            offset += Varints.get(in);
            offsets[count] = offset;
        }
        return new OffsetRun(before, isBeginning, Arrays.copyOf(offsets, count));
    }
}
