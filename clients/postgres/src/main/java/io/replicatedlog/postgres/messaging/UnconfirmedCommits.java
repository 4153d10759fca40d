package io.replicatedlog.postgres.messaging;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/**
 * The keys whose commit was attempted and is not confirmed, because a retry may find that it has succeeded. An event that is dead-lettered
 * at its commit is never confirmed, so the key with the oldest attempt is dropped at the limit. Thread-safe.
 */
final class UnconfirmedCommits {

    /** Far more than the events that a consumer handles or retries at one time. */
    static final int MAX_KEYS = 10_000;

    private final Set<UUID> keys = new LinkedHashSet<>();

    synchronized void attempt(UUID key) {
        keys.remove(key);
        keys.add(key);
        if (keys.size() > MAX_KEYS) {
            keys.remove(keys.iterator().next());
        }
    }

    /** Returns whether a commit of this key was attempted. */
    synchronized boolean confirm(UUID key) {
        return keys.remove(key);
    }
}
