package io.replicatedlog.streams;

import io.replicatedlog.log.Disk;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.logging.Logger;

/** Opens, writes, rebuilds and deletes the files of a {@link StreamIndex}. Used by the one thread that extends the index. */
final class StreamFiles {

    private static final Logger LOG = Logger.getLogger(StreamFiles.class.getName());

    private final Disk disk;
    private final Log log;

    /** At least one part, in the order of the log and without gaps, and the streams up to the end of the last part. */
    record Content(List<StreamPart> parts, StreamCatalogue catalogue) {}

    StreamFiles(Disk disk, Log log) {
        this.disk = disk;
        this.log = log;
    }

    /** Opens the parts that continue each other and match the log, and deletes all others; empty if none is left. */
    Optional<Content> load(UUID logId) {
        List<StreamPart> found = new ArrayList<>();
        try {
            List<Long> firsts = disk.list().stream()
                    .map(StreamPart::firstOf)
                    .filter(OptionalLong::isPresent)
                    .map(OptionalLong::getAsLong)
                    .sorted()
                    .toList();
            for (long first : firsts) {
                Optional<StreamPart> part = StreamPart.open(disk, first);
                if (part.isPresent() && isNext(found, part.get().range(), logId)) {
                    found.add(part.get());
                } else {
                    part.ifPresent(StreamFiles::close);
                    disk.delete(StreamPart.name(first));
                }
            }
            return found.isEmpty() ? Optional.empty() : Optional.of(new Content(found, catalogue(found)));
        } catch (IOException e) {
            LOG.warning("Cannot read the index of streams; it is built again: " + e.getMessage());
            found.forEach(StreamFiles::close);
            return Optional.empty();
        }
    }

    private boolean isNext(List<StreamPart> before, StreamPart.Range part, UUID logId) {
        boolean continues = before.isEmpty()
                ? part.first() <= log.start()
                : part.first() == before.get(before.size() - 1).range().end();
        return continues
                && part.log().equals(logId)
                && part.end() <= log.end()
                && (part.end() <= log.start() || log.epochBefore(part.end()) == part.epoch());
    }

    /** The catalogue of these parts, from its file or from the parts themselves. */
    private StreamCatalogue catalogue(List<StreamPart> found) throws IOException {
        StreamPart.Range last = found.get(found.size() - 1).range();
        Optional<StreamCatalogue> stored = StreamCatalogue.read(disk)
                .filter(catalogue -> catalogue.log().equals(last.log()) && catalogue.end() == last.end());
        if (stored.isPresent()) {
            return stored.get();
        }
        Map<String, StreamCatalogue.Known> streams = new HashMap<>();
        for (StreamPart part : found) {
            for (StreamSummary one : part.summaries()) {
                streams.merge(
                        one.name(),
                        new StreamCatalogue.Known(one.name(), one.first(), one.last(), -1),
                        (before, next) -> new StreamCatalogue.Known(one.name(), before.first(), next.last(), -1));
            }
        }
        long knownFrom = found.get(0).range().first();
        return new StreamCatalogue(
                last.log(), knownFrom, last.end(), knownFrom, knownFrom - 1, List.copyOf(streams.values()));
    }

    StreamPart write(StreamPart.Range range, Map<String, Offsets> streams) throws IOException {
        return StreamPart.write(disk, range, streams);
    }

    void write(StreamCatalogue catalogue) throws IOException {
        catalogue.write(disk);
    }

    /**
     * Writes a damaged part again, from its entries that are not trimmed, and closes the damaged one.
     *
     * @return empty if the log was trimmed meanwhile; nothing has changed then
     */
    Optional<StreamPart> rebuild(StreamPart damaged, IOException cause) throws IOException {
        StreamPart.Range old = damaged.range();
        long first = Math.max(old.first(), log.start());
        if (first >= old.end()) {
            return Optional.empty();
        }
        StreamPart rebuilt;
        try {
            rebuilt =
                    writeOrKeep(new StreamPart.Range(old.log(), first, old.end(), old.epoch()), scan(first, old.end()));
        } catch (TrimmedException e) {
            return Optional.empty();
        }
        if (first == old.first()) {
            close(damaged); // its name now belongs to the new file
        } else {
            delete(damaged);
        }
        LOG.warning("Rebuilt the stream index " + disk.locate(StreamPart.name(old.first())) + " from the log: "
                + cause.getMessage());
        return Optional.of(rebuilt);
    }

    /** Reads continue on a full disk, so a part that cannot be written stays in memory until the next start. */
    private StreamPart writeOrKeep(StreamPart.Range range, Map<String, Offsets> streams) {
        try {
            return write(range, streams);
        } catch (IOException e) {
            LOG.warning("Cannot write a rebuilt part of the index of streams; it stays in memory: " + e.getMessage());
            return StreamPart.inMemory(range, streams);
        }
    }

    /** Reads the offsets of each stream in {@code [first, end)} from the log. */
    private Map<String, Offsets> scan(long first, long end) throws IOException {
        Map<String, Offsets> streams = new HashMap<>();
        long offset = first;
        while (offset < end) {
            Records page = LogPages.next(log, offset, end);
            if (page.isEmpty()) {
                throw new IOException("the log ends before offset " + end);
            }
            for (; offset < page.end(); offset++) {
                String name = page.streamAt(offset);
                if (name != null) {
                    streams.computeIfAbsent(name, any -> new Offsets()).add(offset);
                }
            }
        }
        return streams;
    }

    void delete(StreamPart part) {
        close(part);
        try {
            disk.delete(StreamPart.name(part.range().first()));
        } catch (IOException e) {
            LOG.warning("Cannot delete a part of the index of streams: " + e.getMessage());
        }
    }

    static void close(StreamPart part) {
        try {
            part.close();
        } catch (IOException e) {
            LOG.warning("Cannot close a part of the index of streams: " + e.getMessage());
        }
    }
}
