package io.replicatedlog.cli.audit;

import java.util.ArrayList;
import java.util.List;

/**
 * Adds leaves to a tree, and writes the tiles that change. It never writes a tile of an earlier checkpoint. It overwrites
 * tiles that a killed seal has left beyond the checkpoint, and never reads them. Not thread-safe.
 */
final class TileWriter {

    private final DurableFiles files;

    /** The content of the last tile of the leaves, and of each level. */
    private final List<byte[]> leaves;

    private final List<List<byte[]>> edge = new ArrayList<>();

    /** Full tiles whose partial versions may still exist. */
    private final List<Tile> filled = new ArrayList<>();

    private long size;
    private long writtenSize;

    TileWriter(TiledTree tree, DurableFiles files) {
        this.files = files;
        this.size = tree.size();
        this.writtenSize = size;
        this.leaves = new ArrayList<>(tree.edge(Tile.ENTRIES));
        for (long count = size; count > 0; count /= Tile.FULL) {
            edge.add(new ArrayList<>(tree.edge(edge.size())));
        }
    }

    long size() {
        return size;
    }

    void add(byte[] leaf) {
        leaves.add(leaf);
        if (leaves.size() == Tile.FULL) {
            writeFull(Tile.ENTRIES, leaves);
        }
        add(0, Merkle.leaf(leaf));
        size++;
    }

    private void add(int level, byte[] hash) {
        if (level == edge.size()) {
            edge.add(new ArrayList<>());
        }
        List<byte[]> hashes = edge.get(level);
        hashes.add(hash);
        if (hashes.size() == Tile.FULL) {
            add(level + 1, Merkle.root(hashes));
            writeFull(level, hashes);
        }
    }

    private void writeFull(int level, List<byte[]> items) {
        Tile tile = Tile.edge(level, size).full();
        files.put(tile.path(), tile.encode(items));
        filled.add(tile);
        items.clear();
    }

    /** Writes the partial tiles of the present size, and returns the root. */
    byte[] finish() {
        for (int level = Tile.ENTRIES; level < edge.size(); level++) {
            Tile tile = Tile.edge(level, size);
            if (tile.width() > 0 && !tile.equals(Tile.edge(level, writtenSize))) {
                files.put(tile.path(), tile.encode(level == Tile.ENTRIES ? leaves : edge.get(level)));
            }
        }
        writtenSize = size;
        return TiledTree.root(edge);
    }

    /** Deletes the partial versions of full tiles. The checkpoint of the present size must be durable. */
    void deleteReplacedPartials() {
        filled.forEach(tile -> files.deleteDirectory(tile.partials()));
        filled.clear();
    }
}
