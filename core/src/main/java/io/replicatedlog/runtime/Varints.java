package io.replicatedlog.runtime;

import java.nio.ByteBuffer;

/** Numbers from 0 on, with 7 bits in a byte and the lowest bits first. */
public final class Varints {

    private Varints() {}

    public static void put(ByteBuffer out, long number) {
        long rest = number;
        for (; rest > Byte.MAX_VALUE; rest >>>= 7) {
            out.put((byte) (rest | Byte.MIN_VALUE));
        }
        out.put((byte) rest);
    }

    /** The number of bytes that {@link #put} writes. */
    public static int size(long number) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(number | 1), 7);
    }

    public static long get(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            number |= (long) (next & Byte.MAX_VALUE) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
