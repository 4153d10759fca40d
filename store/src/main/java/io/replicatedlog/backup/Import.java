package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Creates the data directory of a new log from events that have their own times. Its memory depends neither on their number nor on that of
 * their streams, because the records do not name the previous entry of a stream; the node's index finds it.
 *
 * <p>An entry begins with the age that it had at the time of the newest one. The events say that this much time has passed, and the
 * caller's clock confirms that the newest one has happened. So a clock that is ahead makes no entry older.
 */
public final class Import {

    private static final int BATCH_BYTES = 1024 * 1024;

    private final NewDirectory.Filling filling;
    private final long epoch;
    private final List<Records> batch = new ArrayList<>();
    private int batchBytes;

    /** Without the batch. */
    private Content content = Content.startingWith(new Part(UUID.randomUUID(), Lineage.NONE, 0, 0, 1));

    /** Of the content, at the time of its last entry. */
    private Ages ages = Ages.NONE;

    /**
     * @param timestamp in milliseconds since 1970
     * @param stream empty for none
     * @param writer empty for none
     * @param message in UTF-8
     */
    public record Event(long timestamp, String stream, String writer, byte[] message) {}

    /** Events whose times never fall, and are not in the future. */
    @FunctionalInterface
    public interface Events {

        /** @return {@code null} after the last one */
        Event next() throws IOException;
    }

    /** The entries of the new log, and the ages with which they begin. */
    public record Result(Content content, Ages ages) {}

    private Import(NewDirectory.Filling filling, long epoch) {
        this.filling = filling;
        this.epoch = epoch;
    }

    /**
     * After any failure, also of the events, everything that was stored is deleted again. If the process dies, a node refuses the directory.
     *
     * @param directory empty or missing
     * @param progress receives the number of stored entries
     * @throws IOException if there is no event, or the directory is not empty or cannot be written
     */
    public static Result run(Events events, Path directory, LongConsumer progress) throws IOException {
        Event first = events.next();
        if (first == null) {
            throw new IOException("The input has no events to import");
        }
        long epoch = System.currentTimeMillis(); // nodes must not take the entries of two imports for the same ones
        Import[] work = new Import[1];
        NewDirectory.create(directory, records -> progress.accept(records.end()), filling -> {
            work[0] = new Import(filling, epoch);
            return work[0].store(first, events);
        });
        return new Result(work[0].content, work[0].ages);
    }

    private Content store(Event first, Events rest) throws IOException {
        add(first);
        flush();
        filling.force(); // a node would start on a directory without entries
        for (Event event = rest.next(); event != null; event = rest.next()) {
            if (batchBytes >= BATCH_BYTES) {
                flush();
            }
            add(event);
        }
        if (!batch.isEmpty()) {
            flush();
        }
        filling.inherit(ages);
        return content;
    }

    private void add(Event event) {
        byte[] label = RecordFormat.label(
                "", event.stream(), RecordFormat.UNKNOWN_PREVIOUS, Entry.Kind.MESSAGE, event.writer());
        Records record = Records.encode(
                content.end() + batch.size(), epoch, event.timestamp(), List.of(label), List.of(event.message()));
        batch.add(record);
        batchBytes += record.sizeInBytes();
    }

    private void flush() {
        Records records = Records.concat(content.end(), batch);
        long newestMs = records.timestampAt(records.end() - 1);
        ages = Ages.of(Stream.concat(
                ages.after(newestMs - content.lastMs()).marks(),
                batch.stream().map(one -> new Ages.Mark(one.end(), newestMs - one.timestampAt(one.first())))));
        filling.append(content, records);
        content = content.with(records);
        batch.clear();
        batchBytes = 0;
    }
}
