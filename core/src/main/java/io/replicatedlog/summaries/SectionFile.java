package io.replicatedlog.summaries;

import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.search.TermQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A complete section. Only its header stays on the heap, and its file is open only during a call. */
record SectionFile(Disk disk, String name, SectionFormat format, long bytes) implements Section {

    /** Also what a crash has left of a new file. */
    static final Pattern NAME = Pattern.compile("[0-9]{20}\\.summary(\\.new)?");

    /** A longer part is a sign of a damaged directory. */
    private static final int MAX_PART_BYTES = 8 << 20;

    static String nameOf(long first) {
        return String.format(Locale.ROOT, "%020d.summary", first);
    }

    static SectionFile open(Disk disk, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            return new SectionFile(
                    disk, name, SectionFormat.decode(read(file, 0, SectionFormat.HEADER_BYTES)), file.size());
        }
    }

    @Override
    public long first() {
        return format.first();
    }

    @Override
    public long end() {
        return format.end();
    }

    @Override
    public long trimmedTo() {
        return format.trimmedTo();
    }

    @Override
    public Hits find(TermQuery query, Span range) throws IOException {
        BitSet found = new BitSet();
        found.set(0, format.blocks());
        try (DiskFile file = disk.open(name)) {
            query.narrow(found, (some, term) -> some.and(blocksWith(term, file)));
            return found.isEmpty() ? Hits.NONE : new Hits(format.bounds(part(file, 0)), found);
        } catch (UncheckedIOException e) {
            throw e.getCause(); // NOPMD it has only passed the query
        }
    }

    private BitSet blocksWith(int term, DiskFile file) {
        BitSet found = new BitSet();
        int wanted = format.shortened(term);
        int part = format.partOf(term);
        try {
            format.readPage(part(file, part), part, (stored, block) -> {
                if (stored == wanted) {
                    found.set(block);
                }
                return stored <= wanted;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    /** Their terms are {@linkplain SectionFormat#shortened shortened}, so they suit only this format. */
    @Override
    public List<Block> blocks() throws IOException {
        List<IntStream.Builder> terms =
                Stream.generate(IntStream::builder).limit(format.blocks()).toList();
        try (DiskFile file = disk.open(name)) {
            for (int part = 1; part < format.parts(); part++) {
                format.readPage(part(file, part), part, (term, block) -> {
                    terms.get(block).add(term);
                    return true;
                });
            }
            long[] bounds = format.bounds(part(file, 0));
            return IntStream.range(0, format.blocks())
                    .mapToObj(i -> new Block(
                            bounds[i], bounds[i + 1], terms.get(i).build().toArray()))
                    .toList();
        }
    }

    private static ByteBuffer part(DiskFile file, int part) throws IOException {
        ByteBuffer place = read(file, SectionFormat.placeOf(part), 2 * Integer.BYTES);
        int start = place.getInt();
        int end = place.getInt();
        if (start < 0 || end < start || end - start > MAX_PART_BYTES) {
            throw new IOException("its directory is damaged");
        }
        return read(file, start, end - start);
    }

    private static ByteBuffer read(DiskFile file, int position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(position, bytes);
        return bytes.clear();
    }
}
