package io.replicatedlog.simulation;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import java.util.function.UnaryOperator;

/** The identity of a node whose changes wait for its {@link SlowDisk}. */
class SlowIdentity implements IdentityStore {

    private final IdentityStore identity;
    private final Node node;
    private final boolean alwaysWaits;

    /** @param alwaysWaits {@code false} for the primary, which holds locks of its own that a sleeping task must not keep; only the start of its epoch waits */
    SlowIdentity(IdentityStore identity, Node node, boolean alwaysWaits) {
        this.identity = identity;
        this.node = node;
        this.alwaysWaits = alwaysWaits;
    }

    @Override
    public Identity load() {
        node.awaitReplica();
        return identity.load();
    }

    @Override
    public Identity update(UnaryOperator<Identity> change) {
        Identity before = load();
        if ((alwaysWaits || Thread.holdsLock(node.process().replica())) && !before.equals(change.apply(before))) {
            node.fsync(SlowDisk.FSYNCS_OF_IDENTITY);
        }
        return identity.update(change);
    }
}
