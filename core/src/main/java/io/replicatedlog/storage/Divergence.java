package io.replicatedlog.storage;

import io.replicatedlog.identity.DivergenceFile;
import java.util.Optional;
import java.util.logging.Logger;

/**
 * Remembers that this node has committed entries that the primary lacks, as after a revert of other nodes' disks. This node may have
 * their last copy, so it keeps them until an operator decides. The state lasts through restarts. Thread-safe.
 */
public final class Divergence {
    /** The next step for an operator. */
    public static final String REMEDY =
            "Keep this node's data directory, which may have their last copy, and follow \"A diverged node\" in docs/operate/troubleshooting.md";

    private static final Logger LOG = Logger.getLogger(Divergence.class.getName());

    private final Note note;
    private volatile Optional<String> cause;

    public Divergence(Note note) {
        this.note = note;
        this.cause = note.load().flatMap(DivergenceFile::parse);
        cause.ifPresent(LOG::severe);
    }

    /** The cause, with the remedy; empty unless this node has diverged. */
    public Optional<String> cause() {
        return cause;
    }

    /** This node has refused a primary, to keep its own entries. */
    public synchronized void found(String why) {
        if (cause.isEmpty()) {
            cause = Optional.of(why);
            LOG.severe(why);
            note.store(DivergenceFile.format(cause));
        }
    }

    /** A primary has all committed entries of this node. */
    public void ended() {
        if (cause.isPresent()) {
            forget();
        }
    }

    private synchronized void forget() {
        cause = Optional.empty();
        note.store(DivergenceFile.format(cause));
        LOG.info("This node is no longer diverged: the primary has its committed entries");
    }
}
