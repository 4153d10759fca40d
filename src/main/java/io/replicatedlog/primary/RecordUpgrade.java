package io.replicatedlog.primary;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.storage.IdentityStore;
import java.util.logging.Logger;

/**
 * Raises the version of new records once every member and learner has said in this epoch that it reads that version. The
 * primary stores the version before it uses it, and so does each secondary; it never falls. Thread-safe.
 *
 * @param highest the version that this node agrees to
 */
record RecordUpgrade(PrimaryLog primary, IdentityStore identity, int highest) {

    private static final Logger LOG = Logger.getLogger(RecordUpgrade.class.getName());

    /** May force the disk. Call it without a lock, after each acknowledgement. */
    void run() {
        if (identity.load().recordVersion() >= highest) {
            return;
        }
        synchronized (primary) {
            if (!primary.isEstablished() || !primary.epoch().isReadByAll(highest)) {
                return;
            }
        }
        try {
            identity.update(before -> before.withRecords(highest));
            LOG.info("All members read records of version " + highest + "; the log uses that version from now on");
        } catch (StorageException e) {
            LOG.log(FINE, "Cannot store the version of records; the next acknowledgement tries again", e);
        }
    }
}
