package io.replicatedlog.log.segments;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.log.disk.Disk;
import java.io.EOFException;
import java.io.IOException;

/** Stores the last failure of the storage until it is reset; meanwhile the log accepts no appends. Thread-safe. */
final class FailureLatch {

    private final Disk disk;
    private final StorageException undescribed = StorageException.undescribed();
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
    StorageException failed(String what, Throwable cause) {
        trip();
        // The log reads only bytes that it knows to be in a file.
        String why = cause instanceof EOFException ? ": another program has shortened a file" : "";
        return keep(StorageException.failed(what + why, cause));
    }

    /** Stores damage as the failure, and returns it to be thrown. */
    StorageException damaged(DamagedRecordException damage) {
        trip();
        return keep(Damage.of(disk, damage));
    }

    /**
     * Runs a step. Whatever it throws becomes the failure, except for the rejection of a full log.
     *
     * @param whatFails the beginning of the failure's message
     */
    void attempt(String whatFails, Step step) {
        try {
            step.run();
        } catch (LogFullException e) {
            throw e;
        } catch (Throwable e) {
            throw thrown(whatFails, e);
        }
    }

    /** As {@link #attempt}, for a step that can be abandoned wherever it opens a file. Without a free descriptor, only this call fails. */
    void attemptOrReject(String whatFails, Step step) {
        try {
            step.run();
        } catch (TooManyFilesException e) {
            throw StorageException.failed(whatFails, e);
        } catch (LogFullException e) {
            throw e;
        } catch (Throwable e) {
            throw thrown(whatFails, e);
        }
    }

    /** Runs a query, and stores its failure. */
    boolean query(String whatFails, Query query) {
        try {
            return query.run();
        } catch (Throwable e) {
            throw thrown(whatFails, e);
        }
    }

    private StorageException thrown(String whatFails, Throwable cause) {
        if (cause instanceof DamagedRecordException damage) {
            return damaged(damage);
        }
        return cause instanceof StorageException known ? keep(known) : failed(whatFails, cause);
    }

    /** Rejects appends from now on. Allocates nothing and loads no class, so it cannot fail. */
    void trip() {
        if (failure == null) {
            failure = undescribed;
        }
    }

    private StorageException keep(StorageException found) {
        failure = found;
        return found;
    }
}
