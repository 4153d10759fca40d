package io.replicatedlog.backup;

import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The steps of one backup. A failed step does not keep later ones from running, and the node learns the result, so that its metrics show
 * it. Not thread-safe.
 */
final class BackupRun {

    private final BackupSource node;
    private final Consumer<String> notes;

    private Optional<BackupSource.Stored> stored = Optional.empty();

    /** The first one; {@code null} for none. */
    private IOException failure;

    /** Work that may fail. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    BackupRun(BackupSource node, Consumer<String> notes) {
        this.node = node;
        this.notes = notes;
    }

    /** @return whether the step has succeeded */
    boolean attempt(Step step) {
        try {
            step.run();
            return true;
        } catch (IOException e) {
            if (failure == null) {
                failure = e;
            } else {
                notes.accept(Backups.explain(e));
            }
            return false;
        }
    }

    /** The entries below the end are where the operator wants them. */
    void stored(UUID log, long end) {
        stored = Optional.of(new BackupSource.Stored(log, end));
    }

    /**
     * @param hasBegun false if the target was rejected. A mistyped name is no failed backup, and must raise no alert
     * @throws IOException of the first step that has failed
     */
    void finish(boolean hasBegun) throws IOException {
        try {
            if (hasBegun && (stored.isPresent() || failure != null)) {
                node.report(stored, failure != null);
            }
        } catch (IOException e) {
            if (failure == null) {
                notes.accept("The backup is stored, but the nodes do not count it: " + Backups.explain(e));
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
