package io.replicatedlog.idempotency;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.idempotency.KeyIndex.Found;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import io.replicatedlog.time.WakeableTask;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Decides whether an append retries an earlier one. A key counts until its entries have reached their {@linkplain MeasuredAges measured
 * age} or are trimmed, however many entries follow. The {@link KeyIndex} has the keys of committed entries, and this class adds those that the primary has appended since. While some
 * keys are unavailable, an append with a key is rejected.
 *
 * <p>An append first {@linkplain #lookUp looks up} its key, which may wait for the disk. The methods that say so are guarded by the monitor
 * under which the primary appends, so a key is used once.
 */
public final class UsedKeys {

    private static final Logger LOG = Logger.getLogger(UsedKeys.class.getName());

    /** After so many more keys, the index is woken, and those that it has are dropped here. */
    private static final int ENOUGH = 10_000;

    /** A request helps the index to catch up if that lacks no more entries, and for no longer. */
    private static final long FEW_ENTRIES = 500_000;

    private static final long PATIENCE_MS = 500;
    private static final int PAGES_PER_MERGE_STEP = 10;
    private static final long MAX_WARNING_PAUSE_MS = 30 * 60_000;

    private final Log log;
    private final LongSupplier committed;
    private final SortedStore store;
    private final KeyIndex index;
    private final KeyLimits limits;
    private final LongSupplier expired;
    private final Clock clock;
    private final WakeableTask following;
    private final WakeableTask compacting;
    private final RetryPause warnings;

    /** The keys of the entries from {@link #from} on. Changed under the monitor. */
    private final Map<Long, KeyUse> appended = new ConcurrentHashMap<>();

    /** The index must have all entries below this offset. */
    private volatile long from;

    /** Raised when an epoch starts or ends, so it is odd during an epoch. */
    private volatile long turns;

    /** The value of {@link #turns} for which the index was checked against the log. */
    private volatile long checked;

    /** The committed offset, when it was last noted. Guarded by the monitor. */
    private long seen;

    /** The offset up to which a replaced log was committed. Guarded by the monitor. */
    private long replaced;

    private int enough;
    private volatile boolean isClosed;

    /**
     * What was known about a key when its append arrived.
     *
     * @param found empty if the keys were unavailable
     * @param earlier the entries of the use that was found
     */
    public record Lookup(
            KeyedAppend append, long hash, long turns, Optional<Found> found, Optional<EarlierAppend> earlier) {}

    /**
     * Where the index is kept.
     *
     * @param executor may wait for the disk
     */
    public record Place(SortedStore store, KeyLimits limits, MeasuredAges ages, Executor executor) {}

    /** @param logId empty while it is unknown */
    public UsedKeys(Log log, LongSupplier committed, Supplier<Optional<UUID>> logId, Place place, Clock clock) {
        this.log = log;
        this.committed = committed;
        this.store = place.store();
        this.limits = place.limits();
        this.clock = clock;
        this.expired = () -> place.ages().olderThan(limits.ageMs());
        this.index = new KeyIndex(new KeyIndex.Source(log, committed, logId, expired), store, limits, clock);
        this.following = new WakeableTask(place.executor(), () -> attempt(this::extendAndTidy));
        this.compacting = new WakeableTask(place.executor(), () -> attempt(this::compactIfWasteful));
        this.warnings = new RetryPause(clock, 0, MAX_WARNING_PAUSE_MS);
    }

    // --- on every node

    /** Starts to index new committed entries. Call it regularly, so that little is left to read when this node becomes the primary. */
    public void follow() {
        following.wake();
    }

    /** New entries and merges take turns, so that neither waits for a long run of the other. */
    private void extendAndTidy() {
        boolean hasWork = true;
        while (hasWork && !isClosed) {
            long wanted = index.wanted();
            int pages = 1;
            while (index.extend(wanted) && pages < PAGES_PER_MERGE_STEP) {
                pages++;
            }
            hasWork = index.tidy() || pages == PAGES_PER_MERGE_STEP;
        }
        if (index.isWasteful()) {
            compacting.wake();
        }
    }

    private void compactIfWasteful() {
        if (!isClosed && index.isWasteful()) {
            index.compact();
        }
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            LOG.log(
                    !isClosed && warnings.tryAttempt() ? WARNING : FINE,
                    () ->
                            "The index of idempotency keys is not up to date, so a primary may reject appends with a key: "
                                    + e.getMessage());
        }
    }

    /** Returns whether the index cannot be saved or read, or waits to be built again. Does not wait. */
    public boolean isIndexFailing() {
        return index.isFailing();
    }

    /** Closes the store. The next start reads the keys that were not saved from the log. */
    public void close() {
        isClosed = true;
        store.close();
    }

    // --- on the primary

    /** Starts an epoch at this offset. Under the monitor. */
    public void start(long offset) {
        noteCommitted();
        from = offset;
        enough = Math.min(ENOUGH, limits.inMemory());
        turns = turns + 1;
    }

    /** Notes the committed offset, on a secondary too. Under the monitor. */
    public void noteCommitted() {
        long end = log.end();
        if (end < seen) {
            replaced = Math.max(replaced, seen);
            seen = 0;
        }
        seen = Math.max(seen, Math.min(end, committed.getAsLong()));
    }

    /** Ends the epoch, whose uncommitted entries the next primary may replace. Under the monitor. */
    public void end() {
        noteCommitted();
        appended.clear();
        turns = turns + 1;
    }

    /** Asks the index about a key, and compares the append with the earlier one. Must be called without the monitor. */
    public Lookup lookUp(KeyedAppend append) {
        long turn = turns;
        long hash = Entry.keyHash(append.key());
        KeyUse own = appended.get(hash); // first, because keys move from here to the index
        Optional<Found> found = turn % 2 == 0 ? Optional.empty() : find(hash, turn);
        found = found.map(indexed -> new Found(KeyUse.later(own, indexed.use()), indexed.knownFrom(), indexed.end()));
        Optional<EarlierAppend> earlier = found.map(Found::use)
                .filter(use -> use.last() >= expired.getAsLong())
                .flatMap(use -> EarlierAppend.read(log, use.last(), append));
        return new Lookup(append, hash, turn, found, earlier);
    }

    private Optional<Found> find(long hash, long turn) {
        long needed = from;
        try {
            if (checked != turn || index.end() < needed) {
                catchUp(needed);
                checked = turn;
            }
            return index.find(hash).filter(found -> found.end() >= needed);
        } catch (StorageException e) {
            LOG.log(FINE, "The used idempotency keys are unknown", e);
            return Optional.empty();
        }
    }

    private void catchUp(long needed) {
        long untilMs = clock.nowMs() + PATIENCE_MS;
        while (index.extend(needed)) {
            if (needed - index.end() > FEW_ENTRIES || clock.nowMs() > untilMs) {
                follow();
                return;
            }
        }
    }

    /** Returns whether an append must look up its key again, because this object has changed since. Under the monitor. */
    public boolean isOutdated(Lookup lookup) {
        KeyUse own = appended.get(lookup.hash());
        return lookup.turns() != turns
                || lookup.found()
                        .filter(found -> found.end() < from
                                || own != null
                                        && (found.use() == null || found.use().last() < own.last()))
                        .isPresent();
    }

    /**
     * Finds the append that this one retries. Under the monitor.
     *
     * @return empty if there is none; then the caller may append, and {@link #add} the key
     * @throws RequestRefusedException if the earlier append had other messages, or may have had and the client does not say that it
     *     retries an append from that time; if the keys are unavailable, or if the key may have been
     *     forgotten and the client says that it retries
     */
    public Optional<EarlierAppend> decide(Lookup lookup) {
        Found found = lookup.found()
                .orElseThrow(() -> new RequestRefusedException(
                        Reason.READ_ONLY,
                        "The primary is still reading the used Idempotency-Keys; try again in a moment"));
        if (lookup.earlier().isEmpty()) {
            long knownFrom = Math.max(
                    found.knownFrom(), found.use() == null ? 0 : found.use().last() + 1);
            lookup.append().since().ifPresent(since -> requireAllKnown(since, knownFrom));
            requireRoom();
            return Optional.empty();
        }
        EarlierAppend earlier = lookup.earlier().get();
        if (!earlier.isSame()) {
            throw new RequestRefusedException(
                    Reason.KEY_REUSED,
                    "This Idempotency-Key was used for " + earlier.count() + " other "
                            + (earlier.count() == 1 ? "message" : "messages")
                            + " from offset " + earlier.first()
                            + " on; use a new key for each append, and the same body when you repeat one");
        }
        if (!earlier.isWhole() && lookup.append().since().orElse(Long.MAX_VALUE) > earlier.first()) {
            throw new RequestRefusedException(
                    Reason.KEY_REUSED,
                    "This Idempotency-Key was used for the append at offset " + earlier.first()
                            + ", whose messages were erased or trimmed since, and cannot be compared. Nothing was stored now."
                            + " If this is a retry, its first attempt has succeeded; otherwise use a new key");
        }
        return lookup.earlier();
    }

    /** A {@code since} offset beyond the end, or one that may be of the replaced log, is ignored. */
    private void requireAllKnown(long since, long knownFrom) {
        long first = since > replaced && since <= log.end() ? since : 0;
        if (first < knownFrom) {
            throw new RequestRefusedException(
                    Reason.KEY_FORGOTTEN,
                    "Unknown Idempotency-Key; only keys of appends from offset " + knownFrom
                            + " on are remembered: read the log from offset " + first
                            + " on. If the message is missing, send it again with the end of what you have read as Idempotency-Since");
        }
    }

    private void requireRoom() {
        if (appended.size() >= limits.mostUnsaved() && index.end() > from) {
            dropIndexed();
        }
        if (appended.size() >= limits.mostUnsaved()) {
            throw new RequestRefusedException(
                    Reason.TOO_MANY_WAITING,
                    appended.size() + " Idempotency-Keys wait to be committed or indexed; try again later");
        }
    }

    /** Adds the key of a new append. Under the monitor. */
    public void add(Lookup lookup, long last) {
        appended.put(lookup.hash(), new KeyUse(lookup.hash(), last));
        if (appended.size() > enough) {
            dropIndexed();
            enough = Math.min(ENOUGH, limits.inMemory()) + appended.size() * 3 / 2;
            follow();
        }
    }

    private void dropIndexed() {
        long indexed = Math.max(from, index.end());
        from = indexed;
        appended.values().removeIf(use -> use.last() < indexed);
    }
}
