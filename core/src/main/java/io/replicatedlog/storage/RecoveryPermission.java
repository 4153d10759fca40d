package io.replicatedlog.storage;

import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.logging.Logger;

/**
 * An operator's permission to lead without a majority: {@code replicatedlog.recovery-answers}. The permission holds for
 * one recovery, and ends once this node has a primary or becomes one. A file remembers that, because a forgotten setting
 * would lose entries at the next outage. A start without the setting deletes the file.
 *
 * <p>Thread-safe: changed under its own monitor, read without.
 */
public final class RecoveryPermission {

    /** The way to a new permission, for operators. */
    public static final String AGAIN = "replicatedlog.recovery-answers was used for an earlier recovery, and has no"
            + " effect; to use it again, start this node once without the setting, then with it";

    static final String NAME = "recovery";

    private static final Logger LOG = Logger.getLogger(RecoveryPermission.class.getName());

    private final OptionalInt configured;
    private final Optional<Disk> disk;
    private volatile boolean isUsed;

    /**
     * @param configured the number of votes of other members that are sufficient; empty without the setting
     * @param disk empty for a log in memory
     * @throws StorageException if the file cannot be read or deleted
     */
    public RecoveryPermission(OptionalInt configured, Optional<Disk> disk) {
        this.configured = configured;
        this.disk = disk;
        this.isUsed = disk.filter(this::open).isPresent();
        if (isUsed) {
            LOG.warning(AGAIN);
        }
    }

    /** @return whether the configured permission was used */
    private boolean open(Disk files) {
        try {
            boolean exists = files.read(NAME).isPresent();
            if (exists && configured.isEmpty()) {
                files.delete(NAME);
                files.force();
            }
            return exists && configured.isPresent();
        } catch (IOException e) {
            throw StorageException.failed("Cannot use " + files.locate(NAME), e);
        }
    }

    /** The number of votes of other members that are sufficient; empty without a permission. */
    public OptionalInt answers() {
        return isUsed ? OptionalInt.empty() : configured;
    }

    /** Returns whether the setting is there, but has no effect. */
    public boolean isUsed() {
        return isUsed;
    }

    /**
     * Ends the permission, if there is one; durable on return.
     *
     * @throws StorageException if that could not be stored; the permission continues
     */
    public synchronized void use() {
        if (answers().isPresent()) {
            disk.ifPresent(RecoveryPermission::store);
            isUsed = true;
            LOG.info("The recovery has a primary; replicatedlog.recovery-answers has no further effect. Remove the"
                    + " setting");
        }
    }

    private static void store(Disk files) {
        try {
            files.replace(NAME, CheckedText.encode(AGAIN + "\n"));
        } catch (IOException e) {
            throw StorageException.failed("Cannot write " + files.locate(NAME), e);
        }
    }
}
