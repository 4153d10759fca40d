package io.replicatedlog.log.disk;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;

/**
 * One file of a {@link SimulatedDisk}: its visible content, its content on the disk, and the sectors that the next
 * force writes. Guarded by the monitor of the disk.
 */
final class SimulatedFile {

    private static final int SECTOR_BYTES = 512;

    private byte[] seen = new byte[0];
    private byte[] onDisk = new byte[0];
    private final BitSet dirty = new BitSet();

    /** The content as processes see it; must not be modified. */
    byte[] seen() {
        return seen;
    }

    /** Replaces the visible content, of which only the given range has changed. */
    void write(byte[] next, int from, int to) {
        seen = next;
        dirty.set(from / SECTOR_BYTES, (to + SECTOR_BYTES - 1) / SECTOR_BYTES);
    }

    void truncate(int size) {
        if (size < seen.length) {
            seen = Arrays.copyOf(seen, size);
        }
    }

    void force() {
        byte[] next = Arrays.copyOf(onDisk, seen.length);
        dirty.stream().forEach(sector -> copySector(sector, seen, next));
        onDisk = next;
        dirty.clear();
    }

    /** Considers all sectors written, although the disk does not have them. */
    void failForce() {
        dirty.clear();
    }

    /** Flips a bit, also on the disk; has no effect after the end of the file. */
    void flip(int bit) {
        seen = flipped(seen, bit);
        onDisk = flipped(onDisk, bit);
    }

    private static byte[] flipped(byte[] bytes, int bit) {
        byte[] flipped = bytes.clone();
        if (bit / 8 < bytes.length) {
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
        }
        return flipped;
    }

    /** Stops the machine: each sector that was not forced is kept or lost. */
    void crash(Random random) {
        int size = random.nextBoolean() ? seen.length : onDisk.length;
        byte[] left = new byte[size];
        for (int sector = 0; sector * SECTOR_BYTES < size; sector++) {
            copySector(sector, random.nextBoolean() ? seen : onDisk, left);
        }
        seen = left;
        onDisk = left.clone();
        dirty.clear();
    }

    private static void copySector(int sector, byte[] from, byte[] to) {
        int at = sector * SECTOR_BYTES;
        int length = Math.min(SECTOR_BYTES, Math.min(from.length, to.length) - at);
        if (length > 0) {
            System.arraycopy(from, at, to, at, length);
        }
    }
}
