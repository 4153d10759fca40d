package io.replicatedlog.cli.audit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Reads the tree of one checkpoint from its tiles. Every leaf and hash that it returns is checked up to the root; otherwise
 * it throws an {@link EvidenceException}. Keeps two tiles of each level in memory. Not thread-safe.
 */
final class TiledTree implements Proofs.Tree {

    private record Checked(long index, List<byte[]> items) {}

    private final Path directory;
    private final long size;

    /** The hashes of the {@linkplain Tile#edge last tile} of each level. */
    private final List<List<byte[]>> edge = new ArrayList<>();

    /** By level. */
    private final Map<Integer, Checked> lastRead = new HashMap<>();

    TiledTree(Path directory, long size, byte[] root) {
        this.directory = directory;
        this.size = size;
        StringJoiner names = new StringJoiner(" or ");
        for (long count = size; count > 0; count /= Tile.FULL) {
            Tile tile = Tile.edge(edge.size(), size);
            edge.add(tile.width() == 0 ? List.of() : read(tile));
            if (tile.width() > 0) {
                names.add(directory.resolve(tile.path()).toString());
            }
        }
        if (!Arrays.equals(root(edge), root)) {
            throw new EvidenceException(names + " is damaged: it does not match the checkpoint");
        }
    }

    /** The root of a tree, from the last tile of each level. */
    static byte[] root(List<List<byte[]>> edge) {
        List<byte[]> below = List.of();
        for (List<byte[]> tile : edge) {
            List<byte[]> subtrees = new ArrayList<>(tile);
            if (!below.isEmpty()) {
                subtrees.add(Merkle.root(below));
            }
            below = subtrees;
        }
        return Merkle.root(below);
    }

    long size() {
        return size;
    }

    /** The hashes or leaves of the last tile of a level. */
    List<byte[]> edge(int level) {
        Tile tile = Tile.edge(level, size);
        return tile.width() == 0 ? List.of() : items(level, tile.index());
    }

    byte[] leaf(long index) {
        return item(Tile.ENTRIES, index);
    }

    @Override
    public byte[] hash(long from, long to) {
        if (Long.bitCount(to - from) > 1) {
            long middle = Merkle.middle(from, to);
            return Merkle.node(hash(from, middle), hash(middle, to));
        }
        int height = Long.numberOfTrailingZeros(to - from);
        int level = height / Tile.HEIGHT;
        long position = from >> level * Tile.HEIGHT;
        int first = (int) (position % Tile.FULL);
        return Merkle.root(items(level, position / Tile.FULL).subList(first, first + (1 << height % Tile.HEIGHT)));
    }

    private byte[] item(int level, long position) {
        return items(level, position / Tile.FULL).get((int) (position % Tile.FULL));
    }

    private List<byte[]> items(int level, long index) {
        Tile last = Tile.edge(level, size);
        if (level != Tile.ENTRIES && index == last.index()) {
            return edge.get(level);
        }
        Checked known = lastRead.get(level);
        if (known == null || known.index() != index) {
            Tile tile = index == last.index() ? last : new Tile(level, index, Tile.FULL);
            known = new Checked(index, read(tile));
            if (!matchesLevelAbove(tile, known.items())) {
                throw damaged(tile, "it does not match the checkpoint");
            }
            lastRead.put(level, known);
        }
        return known.items();
    }

    private boolean matchesLevelAbove(Tile tile, List<byte[]> items) {
        if (tile.level() != Tile.ENTRIES) {
            return Arrays.equals(Merkle.root(items), item(tile.level() + 1, tile.index()));
        }
        List<byte[]> hashes = items(0, tile.index());
        for (int i = 0; i < items.size(); i++) {
            if (!Arrays.equals(Merkle.leaf(items.get(i)), hashes.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** A later seal deletes a partial tile once the full one exists, which begins with the same content. */
    private List<byte[]> read(Tile tile) {
        return readIfExists(tile)
                .or(() -> readIfExists(tile.full()).map(items -> items.subList(0, tile.width())))
                .orElseThrow(() -> new EvidenceException(directory.resolve(tile.path()) + " is missing"));
    }

    private Optional<List<byte[]>> readIfExists(Tile tile) {
        Path file = directory.resolve(tile.path());
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(tile.decode(in.readNBytes(tile.maxBytes() + 1))
                    .orElseThrow(() -> damaged(tile, "it has the wrong length")));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(FileSteps.named(file, e));
        }
    }

    private EvidenceException damaged(Tile tile, String cause) {
        return new EvidenceException(directory.resolve(tile.path()) + " is damaged: " + cause);
    }
}
