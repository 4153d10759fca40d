package io.replicatedlog.sites;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.storage.BackupStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/** Moves the entries beyond a fork from this node's log into a backup beside it. The caller keeps other writers away. */
record ForkedEntries(SiteParts parts) {

    /** The start of the names of these backups. */
    static final String PREFIX = "forked-";

    private static final Logger LOG = Logger.getLogger(ForkedEntries.class.getName());
    private static final String UNFINISHED = "forking";

    /**
     * May be interrupted at any step, and repeated.
     *
     * @param dropsAll whether the node must copy the entries below the fork again too
     * @throws StorageException if the entries cannot be saved; they are still in the log then
     */
    void removeFrom(long fork, boolean dropsAll) {
        Log log = parts.log();
        boolean startsOver = dropsAll || fork < log.start() || hasErased(fork);
        if (log.end() > fork || startsOver) {
            log.force();
            save(Math.max(fork, log.start()), log.appendBoundaryAtOrBefore(log.end()));
            if (startsOver) { // after a crash, the start shows that the rest is of no use
                log.trim(Math.min(fork, log.durable()));
            }
            long kept = startsOver ? 0 : fork;
            parts.storage().committed().lower(kept);
            parts.storage().identity().update(own -> own.rewound(kept));
            if (startsOver) {
                log.clear();
            } else {
                log.rewind(fork);
            }
            parts.storage().identity().update(own -> own.rewound(kept));
        }
        parts.streams().afterRewind();
    }

    /** The other log lacks these erasures, and so still has their messages. */
    private boolean hasErased(long fork) {
        return LongStream.of(parts.log().erasures(fork, Math.max(fork, parts.committedEnd())))
                .anyMatch(offset -> parts.log().erasureAt(offset).isPresent());
    }

    private void save(long from, long end) {
        if (from >= end) {
            return;
        }
        UUID logId = parts.identity().logId().orElseThrow();
        String name = PREFIX + from + "-" + end + "-of-epoch-" + parts.log().epochBefore(end) + ".backup";
        Disk disk = parts.storage().disk().orElseThrow();
        try {
            try (DiskFile file = disk.open(UNFINISHED)) {
                file.truncate(0);
                new BackupStream(parts.shown(), parts.storage().identity(), logId, from, end).write(appendingTo(file));
                file.force();
            }
            disk.rename(UNFINISHED, name);
        } catch (IOException e) {
            throw StorageException.failed("Cannot save the entries beyond the fork in " + disk.locate(name), e);
        }
        parts.storage().findKeptFiles();
        LOG.warning("The entries from offset " + from + " to " + (end - 1) + " of log " + logId
                + " are beyond the fork, and are saved in " + disk.locate(name));
    }

    private static OutputStream appendingTo(DiskFile file) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                file.write(file.size(), ByteBuffer.wrap(bytes, offset, length));
            }
        };
    }
}
