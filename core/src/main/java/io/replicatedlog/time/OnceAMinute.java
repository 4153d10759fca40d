package io.replicatedlog.time;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the log lines that clients can cause to one a minute for each kind. Thread-safe.
 *
 * @param <K> the kinds, of which there are few
 */
public final class OnceAMinute<K> {

    private static final long PAUSE_MS = 60_000;

    private final Map<K, Long> loggedMs = new ConcurrentHashMap<>();

    public boolean isDue(K kind) {
        long nowMs = Clock.SYSTEM.nowMs();
        Long lastMs = loggedMs.putIfAbsent(kind, nowMs);
        return lastMs == null || nowMs - lastMs >= PAUSE_MS && loggedMs.replace(kind, lastMs, nowMs);
    }
}
