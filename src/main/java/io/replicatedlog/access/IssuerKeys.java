package io.replicatedlog.access;

import static io.replicatedlog.fatal.BrokenClasses.checked;

import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The issuer's present keys. They are fetched in the background: once a minute, so that a withdrawn key stops counting,
 * and sooner if a token names an unknown key. No request waits for the issuer. While the issuer fails, its last keys
 * stay in use. Thread-safe.
 */
final class IssuerKeys {

    private static final Logger LOG = Logger.getLogger(IssuerKeys.class.getName());

    static final long PERIOD_MS = 60_000;

    /** The shortest pause between two fetches, which clients without a valid token can cause. */
    static final int PAUSE_MS = 1_000;

    /** The pause doubles with each failure in a row, up to this. */
    static final int FAILED_PAUSE_MS = 8_000;

    private static final Backoff PAUSES = new Backoff(PAUSE_MS, FAILED_PAUSE_MS);

    private static final int MAX_UNKNOWN_IDS = 1_000;

    private final String place;
    private final Supplier<CompletionStage<String>> source;
    private final Scheduler scheduler;
    private final Clock clock;
    private final CompletableFuture<Void> firstFetch = new CompletableFuture<>();

    /** Empty until the first fetch succeeds. Replaced only by a different set. Written under the monitor. */
    private volatile Optional<KeySet> present;

    /** For each unknown key id, by its hash, the number of the first fetch that can show the key. Guarded by this. */
    private final Map<Integer, Long> unknown = new LinkedHashMap<>();

    /** The number of the last fetch that began, and of the last one that succeeded. Guarded by this. */
    private long begun;

    private long succeeded;

    /** Guarded by this, as are all following fields. */
    private boolean isFetching;

    /** True if a token needs the next fetch. */
    private boolean isWanted;

    private int failuresInARow;
    private long endedMs;
    private boolean isFailing;
    private Runnable cancelNext = () -> {};

    /**
     * @param place names the source in log lines
     * @param source returns the text with the keys, or fails, within a time limit
     * @param known the keys that were read at the start
     */
    IssuerKeys(
            String place,
            Supplier<CompletionStage<String>> source,
            Optional<KeySet> known,
            Scheduler scheduler,
            Clock clock) {
        this.place = place;
        this.source = source;
        this.present = known;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** Begins to fetch; called once. */
    void start() {
        fetch(1);
    }

    /** Completes when the first fetch has ended, with or without keys. */
    CompletableFuture<Void> firstFetch() {
        return firstFetch.copy();
    }

    Optional<KeySet> present() {
        return present;
    }

    /**
     * Returns whether the issuer certainly lacks a key that {@link #present} lacks. That is certain only after a fetch
     * that began after a token first named the key, because issuers use a new key at once. Otherwise this call asks for
     * such a fetch.
     */
    synchronized boolean isCertainlyUnknown(String id) {
        long needed = remember(id, begun + 1);
        fetchSoon();
        return succeeded >= needed;
    }

    /** @return the fetch that decides about a key that is new or withdrawn */
    private long remember(String id, long fetch) {
        long needed = unknown.computeIfAbsent(id.hashCode(), any -> fetch);
        if (unknown.size() > MAX_UNKNOWN_IDS) {
            unknown.remove(unknown.keySet().iterator().next());
        }
        return needed;
    }

    /** Asks for a fetch, because the issuer may have replaced a key. */
    synchronized void fetchSoon() {
        if (!isWanted) {
            isWanted = true;
            if (!isFetching) {
                scheduleNext();
            }
        }
    }

    private void scheduleNext() {
        cancelNext.run();
        long dueMs =
                endedMs + (isWanted || present.isEmpty() ? PAUSES.boundMs(Math.max(1, failuresInARow)) : PERIOD_MS);
        long number = begun + 1;
        cancelNext = scheduler.after(Math.max(0, dueMs - clock.nowMs()), () -> fetch(number));
    }

    private void fetch(long number) {
        if (begin(number)) {
            CompletableFuture.completedFuture(null)
                    .thenCompose(now -> source.get())
                    .thenApply(IssuerKeys::parse)
                    .whenComplete(checked(this::end))
                    .whenComplete(checked((keys, failure) -> firstFetch.complete(null)));
        }
    }

    /** @return false if a task that was cancelled too late has made this fetch */
    private synchronized boolean begin(long number) {
        if (number != begun + 1) {
            return false;
        }
        begun = number;
        isFetching = true;
        isWanted = false;
        return true;
    }

    private static KeySet parse(String text) {
        try {
            return KeySet.ofPublic(text);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private synchronized void end(KeySet fetched, Throwable failure) {
        if (failure == null) {
            succeeded = begun;
            boolean isNew = !present.equals(Optional.of(fetched));
            if (isNew) {
                present.ifPresent(old -> old.keys().forEach(key -> key.id().ifPresent(id -> remember(id, begun))));
                present = Optional.of(fetched);
            }
            if (isNew || isFailing) {
                LOG.log(
                        fetched.keys().isEmpty() ? Level.WARNING : Level.INFO,
                        "Read " + fetched.keys().size() + " keys for tokens from " + place);
            }
        } else if (!isFailing) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            LOG.warning("Cannot read the keys for tokens from " + place + " (" + cause + "); "
                    + (present.isPresent() ? "the last keys stay in use" : "requests with a token get 503")
                    + " until a retry succeeds");
        }
        failuresInARow = failure == null ? 0 : failuresInARow + 1;
        isFailing = failure != null;
        isFetching = false;
        endedMs = clock.nowMs();
        scheduleNext();
    }
}
