package io.replicatedlog.log.segments;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the intact records in a data directory, however damaged it is. Changes no file, and takes no lock. */
public final class DirectoryScan {

    private final Path directory;
    private final TreeSet<Long> segments = new TreeSet<>();
    private final Start start;

    /** Receives records in the order of their offsets; there may be gaps between two calls. */
    public interface Reader {
        void read(Records records) throws IOException;

        /**
         * Reports intact records that may be the bytes of a damaged entry's message.
         *
         * @param isKept whether {@link #read} receives them
         */
        default void doubt(long from, long end, boolean isKept) {}
    }

    /** @throws IOException if the directory cannot be read, or has no log */
    public DirectoryScan(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(file -> Segment.firstOf(file.getFileName().toString()).ifPresent(segments::add));
        }
        if (segments.isEmpty()) {
            throw new IOException(directory + " is not a data directory: it has no file such as " + Segment.name(0));
        }
        start = Files.exists(directory.resolve(Start.NAME))
                ? content(Start.NAME).flatMap(Start::decode).orElseGet(() -> new Start(segments.first(), 0))
                : Start.ZERO;
    }

    /** The start of the log; that of its first file if the stored one is damaged. */
    public long start() {
        return start.offset();
    }

    /** The epoch of the entry before the start; 0 if it is not known. */
    public long startEpoch() {
        return start.epoch();
    }

    /** An offset up to which the log certainly had entries. */
    public long knownEnd() {
        long forced = content(DurableMarker.NAME)
                .flatMap(bytes -> DurableMarker.decode(ByteBuffer.wrap(bytes)))
                .map(DurableMarker.Note::durable)
                .orElse(0L);
        return Math.max(forced, start());
    }

    /** Reads the intact records from the start on, each offset once. */
    public void read(Reader reader) throws IOException {
        long durable = knownEnd();
        Unseen unseen = new Unseen(reader, start());
        for (long first : segments) {
            Long following = segments.higher(first);
            if (following != null && following <= unseen.next) {
                continue;
            }
            try (DiskFile file = new ReadOnlyFile(FileChannel.open(directory.resolve(Segment.name(first))))) {
                OptionalLong nextFirst = following == null ? OptionalLong.empty() : OptionalLong.of(following);
                new SalvagedSegment(file, first, nextFirst, durable, content(Segment.indexName(first))).read(unseen);
            } catch (UncheckedIOException ofReader) {
                throw ofReader.getCause();
            } catch (AccessDeniedException e) {
                throw e; // no damage: the operator can correct it
            } catch (IOException expected) {
                // The rest of this file is lost, and the reader sees the gap.
            }
        }
    }

    /** Passes on the offsets that the reader has not received yet. Throws a failure of the reader unchecked. */
    private static final class Unseen implements Reader {

        private final Reader reader;
        private long next;

        Unseen(Reader reader, long next) {
            this.reader = reader;
            this.next = next;
        }

        @Override
        public void read(Records records) {
            if (records.end() > next) {
                try {
                    reader.read(records.from(Math.max(records.first(), next)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                next = records.end();
            }
        }

        @Override
        public void doubt(long from, long end, boolean isKept) {
            if (!isKept || end > next) {
                reader.doubt(isKept ? Math.max(from, next) : from, end, isKept);
            }
        }
    }

    /** Empty if the file is missing or unreadable. */
    private Optional<byte[]> content(String name) {
        try {
            return Optional.of(Files.readAllBytes(directory.resolve(name)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private record ReadOnlyFile(FileChannel channel) implements DiskFile {

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            for (long at = position; into.hasRemaining(); ) {
                int count = channel.read(into, at);
                if (count < 0) {
                    throw new EOFException("the file has become shorter");
                }
                at += count;
            }
        }

        @Override
        public void write(long position, ByteBuffer bytes) {
            throw new NonWritableChannelException();
        }

        @Override
        public void truncate(long size) {
            throw new NonWritableChannelException();
        }

        @Override
        public void force() {
            throw new NonWritableChannelException();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
