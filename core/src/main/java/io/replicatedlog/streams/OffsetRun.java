package io.replicatedlog.streams;

import io.replicatedlog.runtime.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The offsets of some consecutive entries of one stream; at least one. It stays encoded, so that adding one is cheap. Immutable. */
final class OffsetRun {

    private static final int MAX_NUMBER_BYTES = 10;

    /**
     * A flag, which is 1 if the stream was empty, or forgotten, when the first of these entries was appended. Then {@link #before} plus
     * one, and the difference of each offset from the one before, as {@link Varints}.
     */
    private final byte[] bytes;

    private final int size;
    private final long last;

    private OffsetRun(byte[] bytes, int size, long last) {
        this.bytes = bytes;
        this.size = size;
        this.last = last;
    }

    /** @param before the offset of the previous entry of the stream; -1 if none is known */
    static OffsetRun of(long before, boolean isBeginning, long offset) {
        ByteBuffer out = ByteBuffer.allocate(1 + MAX_NUMBER_BYTES).put((byte) (isBeginning ? 1 : 0));
        Varints.put(out, before + 1);
        return new OffsetRun(Arrays.copyOf(out.array(), out.position()), 0, before).with(offset);
    }

    OffsetRun with(long offset) {
        byte[] longer = Arrays.copyOf(bytes, bytes.length + Varints.size(offset - last));
        Varints.put(ByteBuffer.wrap(longer).position(bytes.length), offset - last);
        return new OffsetRun(longer, size + 1, offset);
    }

    int size() {
        return size;
    }

    long first() {
        ByteBuffer in = numbers(bytes);
        return Varints.get(in) - 1 + Varints.get(in);
    }

    long last() {
        return last;
    }

    /** The offset of the entry of the stream before these; -1 if none is known. */
    long before() {
        return Varints.get(numbers(bytes)) - 1;
    }

    /** Returns whether the stream begins with this run, at or after an offset. */
    boolean beginsFrom(long offset) {
        return bytes[0] == 1 && first() >= offset;
    }

    /** The last entry of the stream below an offset, or else before this run; -1 if none is known. */
    long lastBelow(long offset) {
        long[] below = between(0, offset);
        return below.length == 0 ? before() : below[below.length - 1];
    }

    /** The offsets in {@code [from, until)}. */
    long[] between(long from, long until) {
        ByteBuffer in = numbers(bytes);
        long[] offsets = new long[size];
        int count = 0;
        for (long offset = Varints.get(in) - 1; in.hasRemaining(); ) {
            offset += Varints.get(in);
            if (offset >= from && offset < until) {
                offsets[count++] = offset;
            }
        }
        return Arrays.copyOf(offsets, count);
    }

    /** The result must not be changed. */
    byte[] encode() {
        return bytes;
    }

    /** @param bytes not copied */
    static OffsetRun decode(byte[] bytes) {
        ByteBuffer in = numbers(bytes);
        long last = Varints.get(in) - 1;
        int size = 0;
        for (; in.hasRemaining(); size++) {
            last += Varints.get(in);
        }
        return new OffsetRun(bytes, size, last);
    }

    private static ByteBuffer numbers(byte[] bytes) {
        return ByteBuffer.wrap(bytes).position(1);
    }
}
