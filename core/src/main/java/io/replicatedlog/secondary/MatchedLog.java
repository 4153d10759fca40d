package io.replicatedlog.secondary;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.CommittedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The writes to this node's log on behalf of other nodes, and the part of the log that matches the primary's. Entries
 * that arrive before their predecessors wait in a {@link ReorderBuffer}.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link Replica}, except for {@link #buffered}.
 */
final class MatchedLog {

    private static final Logger LOG = Logger.getLogger(MatchedLog.class.getName());

    private final Log log;
    private final CommittedOffset committed;
    private final ReorderBuffer reorderBuffer;

    /**
     * Everything below this offset is identical to the log of the primary that this node follows. Entries from here to
     * the end were written in an earlier epoch and have not been compared yet.
     */
    private long matched;

    /** The offset of the last {@link #resetTo}; -1 for none. */
    private long lastRestart = -1;

    /** The incarnation of the storage to which {@link #matched} applies. */
    private long incarnation;

    MatchedLog(Log log, CommittedOffset committed, ReorderBuffer reorderBuffer) {
        this.log = log;
        this.committed = committed;
        this.reorderBuffer = reorderBuffer;
        this.incarnation = log.incarnation();
    }

    long matched() {
        return matched;
    }

    void setMatched(long offset) {
        matched = offset;
    }

    /** The incarnation of the storage that was noticed last. */
    long incarnation() {
        return incarnation;
    }

    /** The number of buffered entries. Takes no lock. */
    int buffered() {
        return reorderBuffer.size();
    }

    /** Forgets the comparison with the primary's log, and drops the buffered entries. */
    void startOver() {
        matched = 0;
        reorderBuffer.clear();
    }

    /** Throws if the log is damaged, so that it does not count as empty. */
    void requireReadable() {
        log.epochAt(log.end());
    }

    /**
     * Lowers the matched offset if the storage was reopened, because the log may be shorter now.
     *
     * @return the present incarnation of the storage
     */
    long noticeReopening() {
        long now = log.incarnation();
        if (now != incarnation) {
            incarnation = now;
            matched = Math.min(matched, log.end());
        }
        return incarnation;
    }

    /** Throws if the storage was reopened since it had this incarnation. */
    void requireIncarnation(long expected) {
        if (log.incarnation() != expected) {
            throw StorageException.failed(
                    "The batch is not acknowledged",
                    new IOException("the storage was reopened while the batch was stored"));
        }
    }

    /** Appends the records that this log lacks, and the buffered entries that follow them. */
    void append(Records records) {
        long end = log.end();
        if (records.end() > end) {
            log.append(records.from(end));
            matched = log.end();
            try {
                appendBuffered();
            } catch (LogFullException e) {
                // Drops the buffered records, which must not fail the batch that was stored before. The primary sends
                // them again; that call fails and reports the full disk.
            }
        }
        matched = Math.max(matched, records.end());
    }

    /** Appends an entry at the end of this log, buffers one after a gap, and skips one that this log has. */
    void append(Entry entry) {
        if (entry.offset() == log.end()) {
            appendNext(encoded(entry));
            appendBuffered();
        } else if (entry.offset() > log.end()) {
            reorderBuffer.add(encoded(entry));
        }
    }

    /** Buffers records that leave a gap after the end of this log. */
    void buffer(Records records) {
        reorderBuffer.add(records);
    }

    private void appendBuffered() {
        for (Optional<Records> next = reorderBuffer.take(log.end());
                next.isPresent();
                next = reorderBuffer.take(log.end())) {
            appendNext(next.get());
        }
    }

    /** Appends records unless their epoch is lower than that of the entry before, which makes them outdated. */
    private void appendNext(Records records) {
        if (records.epochAt(records.first()) >= log.epochBefore(records.first())) {
            boolean isMatched = matched == log.end();
            log.append(records);
            matched = isMatched ? log.end() : matched;
        }
    }

    private static Records encoded(Entry entry) {
        try {
            return Records.parse(entry.offset(), ByteBuffer.wrap(RecordFormat.encode(entry)));
        } catch (CorruptRecordException e) {
            throw new AssertionError("A record that was just encoded is intact", e);
        }
    }

    /**
     * Drops this log and restarts it at the start of another node's. Everything below that start is committed.
     *
     * @param previousEpoch of the other node's trimmed entry before the start
     */
    void resetTo(long start, long previousEpoch) {
        // A node that cannot store entries restarts its log after each trim of the primary.
        Level level = log.end() == lastRestart ? Level.FINE : Level.INFO;
        lastRestart = start;
        LOG.log(
                level,
                "Restarting the log at offset " + start + ", where the other node's log starts; this node had ["
                        + log.start() + ", " + log.end() + ")");
        log.resetTo(start, previousEpoch, committed.get());
        reorderBuffer.clear(); // the primary sends everything from the new start
        noticeReopening();
        committed.raise(start);
    }

    /**
     * Trims to the primary's start once this node holds everything up to there. An earlier trim would leave a gap
     * before the next batches.
     *
     * @param end this log matches the primary's up to here
     * @param beforeTrim runs only if entries are trimmed, and so not with each batch while a backup holds them
     */
    void trim(long start, long end, Runnable beforeTrim) {
        if (start > log.start() && start <= end && start <= committed.get()) {
            try {
                log.holds().trim(start, allowed -> {
                    beforeTrim.run();
                    log.trim(allowed);
                });
            } catch (LogFullException e) {
                LOG.log(Level.FINE, "Cannot trim the log; the next batch tries again", e);
            }
        }
    }
}
