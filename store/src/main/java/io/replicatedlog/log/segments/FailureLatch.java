package io.replicatedlog.log.segments;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import java.io.EOFException;
import java.io.IOException;

/** Stores the last failure of the storage until it is reset; meanwhile the log accepts no appends. Thread-safe. */
final class FailureLatch {

    private final Disk disk;
    private volatile StorageException failure;

    /** An operation of the storage. */
    interface Step {
        void run() throws IOException, DamagedRecordException;
    }

    /** An operation of the storage with a result. */
    interface Query {
        boolean run() throws IOException;
    }

    FailureLatch(Disk disk) {
        this.disk = disk;
    }

    /** The last failure; {@code null} while the storage works. */
    StorageException get() {
        return failure;
    }

    /** @param next {@code null} if the storage works again */
    void set(StorageException next) {
        failure = next;
    }

    /** @throws StorageException if there is a failure */
    void check() {
        StorageException found = failure;
        if (found != null) {
            throw found;
        }
    }

    /** Stores a failure, and returns it to be thrown. */
    StorageException failed(String what, Exception cause) {
        // The log reads only bytes that it knows to be in a file.
        String why = cause instanceof EOFException ? ": another program has shortened a file" : "";
        return keep(StorageException.failed(what + why, cause));
    }

    /** Stores damage as the failure, and returns it to be thrown. */
    StorageException damaged(DamagedRecordException damage) {
        return keep(Damage.of(disk, damage));
    }

    /**
     * Runs a step, and stores its failure.
     *
     * @param whatFails the beginning of the failure's message
     */
    void attempt(String whatFails, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw failed(whatFails, e);
        } catch (DamagedRecordException e) {
            throw damaged(e);
        } catch (StorageException e) {
            throw keep(e);
        }
    }

    /** Runs a query, and stores its failure. */
    boolean query(String whatFails, Query query) {
        try {
            return query.run();
        } catch (IOException e) {
            throw failed(whatFails, e);
        }
    }

    private StorageException keep(StorageException found) {
        failure = found;
        return found;
    }
}
