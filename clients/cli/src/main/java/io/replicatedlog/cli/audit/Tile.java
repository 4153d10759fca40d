package io.replicatedlog.cli.audit;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The name and the encoding of one file of tlog-tiles.
 *
 * @param level 0 for hashes of leaves, one more for hashes of the full tiles below, or {@link #ENTRIES}
 * @param index the position within the level
 * @param width the number of hashes or leaves
 */
record Tile(int level, long index, int width) {

    /** In place of a level: the tile has the leaves themselves. */
    static final int ENTRIES = -1;

    /** The number of levels of the Merkle tree in one tile. */
    static final int HEIGHT = 8;

    static final int FULL = 1 << HEIGHT;

    /** The last tile of a level, in a tree of this size. It is never full; with a width of 0 it has no file. */
    static Tile edge(int level, long size) {
        long count = size >> HEIGHT * Math.max(level, 0);
        return new Tile(level, count / FULL, (int) (count % FULL));
    }

    Tile full() {
        return new Tile(level, index, FULL);
    }

    String path() {
        return width == FULL ? fullPath() : partials() + "/" + width;
    }

    /** The directory with the partial versions of this tile. */
    String partials() {
        return fullPath() + ".p";
    }

    private String fullPath() {
        String groups = threeDigits(index);
        for (long rest = index / 1000; rest > 0; rest /= 1000) {
            groups = "x" + threeDigits(rest) + "/" + groups;
        }
        return "tile/" + (level == ENTRIES ? "entries" : Integer.toString(level)) + "/" + groups;
    }

    private static String threeDigits(long number) {
        return Long.toString(1000 + number % 1000).substring(1);
    }

    /** The size of the largest file that this tile can have. */
    int maxBytes() {
        return width * (level == ENTRIES ? Short.BYTES + Leaf.MAX_BYTES : Merkle.HASH_BYTES);
    }

    byte[] encode(List<byte[]> items) {
        int lengthBytes = level == ENTRIES ? Short.BYTES : 0;
        ByteBuffer file = ByteBuffer.allocate(
                items.stream().mapToInt(item -> lengthBytes + item.length).sum());
        for (byte[] item : items) {
            if (level == ENTRIES) {
                file.putShort((short) item.length);
            }
            file.put(item);
        }
        return file.array();
    }

    /** Empty unless the file has exactly as many hashes or leaves as this tile is wide. */
    Optional<List<byte[]>> decode(byte[] content) {
        ByteBuffer file = ByteBuffer.wrap(content);
        List<byte[]> items = new ArrayList<>(width);
        while (file.remaining() >= Short.BYTES && items.size() < width) {
            int length = level == ENTRIES ? Short.toUnsignedInt(file.getShort()) : Merkle.HASH_BYTES;
            if (length > file.remaining()) {
                return Optional.empty();
            }
            byte[] item = new byte[length];
            file.get(item);
            items.add(item);
        }
        return items.size() == width && !file.hasRemaining() ? Optional.of(items) : Optional.empty();
    }
}
