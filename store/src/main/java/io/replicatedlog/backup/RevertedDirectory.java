package io.replicatedlog.backup;

import io.replicatedlog.identity.DivergenceFile;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.util.UUID;

/** The data directory of a stopped node, after it was replaced by an old copy. Either change keeps the node from claiming entries that it has lost. */
public final class RevertedDirectory {

    /** The copy of the identity from before {@link #beginNewLog}. */
    public static final String EARLIER_IDENTITY = "identity-before-new-log";

    private final Disk disk;
    private final Identity identity;

    /** @throws IOException if the directory has no identity */
    public RevertedDirectory(Disk disk) throws IOException {
        this.disk = disk;
        this.identity = IdentityFile.read(disk, true)
                .orElseThrow(() -> new IOException(disk.locate(IdentityFile.NAME) + " is missing"));
    }

    /**
     * Marks the node as incomplete: its vote does not count until the other nodes have refilled it.
     *
     * @param fresh an unused node id
     */
    public void markIncomplete(UUID fresh) throws IOException {
        if (identity.isSoleMember()) {
            throw new IOException("This log has no other member that could refill the node; use --new-log");
        }
        if (DivergenceFile.read(disk).isPresent()) {
            throw new IOException(
                    "This node has diverged, and no refill removes its committed entries. Follow \"A diverged node\" in docs/operate/troubleshooting.md");
        }
        if (identity.currentEpoch().isEmpty() && identity.committed() > 0) {
            throw new IOException(
                    "This directory is prepared as the first one of a new log. To refill the node instead, move the directory away");
        }
        // A node without a log counts as complete if the first list of members has its id.
        IdentityFile.create(disk, identity.currentEpoch().isPresent() ? identity.incomplete() : Identity.create(fresh));
    }

    /**
     * Makes the entries the beginning of a log with a new id, as a restore does.
     *
     * @param fresh an unused node id
     * @return the end of the entries
     */
    public long beginNewLog(UUID fresh) throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS, left -> {}, true)) {
            log.verify(bytes -> {});
            if (log.failure().isPresent()) {
                throw new IOException(
                        "The log in " + disk.locate("")
                                + " is damaged. Use another node's directory, or salvage and restore",
                        log.failure().get());
            }
            if (identity.currentEpoch().isPresent()) {
                disk.replace(EARLIER_IDENTITY, disk.read(IdentityFile.NAME).orElseThrow());
            }
            log.truncate(log.appendBoundaryAtOrBefore(log.end()));
            long lastEpoch = Math.max(identity.epoch(), log.epochBefore(log.end()));
            IdentityFile.create(
                    disk, Identity.restored(fresh, log.end(), lastEpoch).withRecords(identity.recordVersion()));
            log.acceptLoss();
            disk.delete(DivergenceFile.NAME);
            disk.force();
            return log.end();
        }
    }
}
