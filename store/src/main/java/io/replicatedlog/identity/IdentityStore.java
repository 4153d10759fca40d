package io.replicatedlog.identity;

import java.util.UUID;
import java.util.function.UnaryOperator;

/** Stores a node's {@link Identity}, as durably as its log. All changes go through this store. Thread-safe. */
public interface IdentityStore {

    /** The identity that was stored last. Never waits for a running write. */
    Identity load();

    /**
     * Changes the identity atomically: the change receives the present identity, and no other change runs in between.
     * Durable on return. An unchanged identity is not written.
     *
     * @param change without side effects
     * @return the identity that is stored now
     * @throws io.replicatedlog.log.StorageException if the write failed: after a restart the old or the new identity is
     *     there; until the next successful change, {@link #load} returns the old one
     */
    Identity update(UnaryOperator<Identity> change);

    /** Creates a store that lasts as long as the process. */
    static IdentityStore inMemory(UUID node) {
        return new IdentityStore() {
            private volatile Identity identity = Identity.create(node);

            @Override
            public Identity load() {
                return identity;
            }

            @Override
            public synchronized Identity update(UnaryOperator<Identity> change) {
                identity = change.apply(identity);
                return identity;
            }
        };
    }
}
