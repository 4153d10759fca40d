package io.replicatedlog.idempotency;

import io.replicatedlog.idempotency.SavedKeys.Mark;
import io.replicatedlog.streams.SortedStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys in the store. Four runs of one size merge into one, so the number of runs grows only with the logarithm of the number of keys. A
 * run is deleted once none of its keys counts.
 *
 * <p>Each step moves or deletes a few buckets in one write, together with the {@link SavedKeys}. So after a crash every key is in exactly
 * one run, and no value is left over.
 *
 * <p>Thread-safe for one writer.
 */
final class KeyRuns {

    private static final String CONTENTS = "s";

    private static final int KEYS_PER_BUCKET = 512;

    /** A merge adds so many bits to the number of a bucket. */
    private static final int MERGE_BITS = 2;

    private static final int MERGED_RUNS = 1 << MERGE_BITS;

    private final SortedStore store;
    private final Buckets buckets;

    /** The size of a new run. */
    private final int firstBits;

    /** The buckets of each run that one step handles: an eighth of a new run. */
    private final int stepBuckets;

    /** {@code null} before {@link #load} or {@link #clear}. */
    private volatile SavedKeys saved;

    /** The values that were deleted since the last compaction began. */
    private final AtomicLong deleted = new AtomicLong();

    /** @param runKeys the usual number of keys of a new run */
    KeyRuns(SortedStore store, int runKeys) {
        this.store = store;
        this.buckets = new Buckets(store);
        this.firstBits = Integer.SIZE - Integer.numberOfLeadingZeros((runKeys - 1) / KEYS_PER_BUCKET);
        this.stepBuckets = Math.max(1, (1 << firstBits) / 8);
    }

    /** @return how far the store has the keys; empty if it has nothing that can be used */
    Optional<Mark> load() {
        Optional<SavedKeys> stored = SavedKeys.decode(store.get(CONTENTS));
        stored.ifPresent(this::publish);
        return stored.map(SavedKeys::mark);
    }

    /** Starts without keys at this place. */
    void clear(Mark mark) {
        store.clear();
        buckets.cache(List.of()); // the ids start again
        publish(SavedKeys.empty(mark));
    }

    /** Ask after {@link #find}, because it is raised before keys are deleted. */
    long knownFrom() {
        return saved.knownFrom();
    }

    /**
     * The last use of a key; {@code null} for none.
     *
     * @throws io.replicatedlog.streams.DamagedStoreException also if the writer has just moved a bucket
     */
    KeyUse find(long hash) {
        KeyUse found = null;
        for (KeyRun run : saved.runs()) {
            found = KeyUse.later(found, buckets.find(run, hash));
        }
        return found;
    }

    /** Adds the keys up to a place. */
    void add(Collection<KeyUse> uses, Mark mark) {
        Map<String, byte[]> changes = new TreeMap<>();
        List<KeyRun> runs = new ArrayList<>(saved.runs());
        if (!uses.isEmpty()) {
            KeyRun run = new KeyRun(saved.nextId(), firstBits, 0, 1 << firstBits, mark.end());
            Buckets.put(changes, run, 0, run.buckets(), uses);
            runs.add(run);
        }
        write(changes, new SavedKeys(mark, saved.knownFrom(), saved.nextId() + 1, runs));
    }

    /**
     * Makes one step of a deletion or a merge. Small runs come first, so that a long merge lets none pile up.
     *
     * @param start of the log
     * @param expired the keys of the entries below this offset have reached their age
     * @return false if there is nothing to do
     */
    boolean tidy(long start, long expired) {
        Optional<KeyRun> over = saved.runs().stream()
                .filter(run -> !run.isGrowing()
                        && targetOf(run).isEmpty()
                        && (run.from() > 0 || run.end() <= Math.max(start, expired)))
                .findFirst();
        if (over.isPresent()) {
            delete(over.get(), start);
            return true;
        }
        Optional<KeyRun> target = saved.runs().stream()
                .filter(run -> !run.isGrowing())
                .sorted(Comparator.comparingInt(KeyRun::bits))
                .flatMap(run -> targetOf(run).or(() -> newTarget(run.bits())).stream())
                .findFirst();
        target.ifPresent(this::merge);
        return target.isPresent();
    }

    /** Returns whether the deleted values take half as much space as the others. A bucket has two values. */
    boolean isWasteful() {
        return deleted.get() > 0
                && deleted.get()
                        >= saved.runs().stream()
                                .mapToLong(run -> run.until() - run.from())
                                .sum();
    }

    /** Frees the space of deleted values; may take minutes, and run beside the writer. */
    void compact() {
        deleted.set(0);
        store.compact();
    }

    private Optional<KeyRun> targetOf(KeyRun source) {
        return saved.runs().stream().filter(run -> isSource(source, run)).findFirst();
    }

    /** Once its merge has begun, a source lacks its first buckets. */
    private static boolean isSource(KeyRun run, KeyRun target) {
        return target.isGrowing()
                && !run.isGrowing()
                && run.bits() + MERGE_BITS == target.bits()
                && run.from() << MERGE_BITS == target.until()
                && run.end() <= target.end();
    }

    /** The run into which the oldest runs of a size can merge, unless that size is merging already. */
    private Optional<KeyRun> newTarget(int bits) {
        List<KeyRun> sources = saved.runs().stream()
                .filter(run -> run.bits() == bits && run.isWhole())
                .limit(MERGED_RUNS)
                .toList();
        if (sources.size() < MERGED_RUNS
                || saved.runs().stream().anyMatch(run -> run.bits() == bits && run.from() > 0)) {
            return Optional.empty();
        }
        return Optional.of(new KeyRun(
                saved.nextId(),
                bits + MERGE_BITS,
                0,
                0,
                sources.get(MERGED_RUNS - 1).end()));
    }

    private void merge(KeyRun target) {
        int from = target.until() >> MERGE_BITS;
        int until = Math.min(from + stepBuckets, target.buckets() >> MERGE_BITS);
        Map<String, byte[]> changes = new TreeMap<>();
        List<KeyUse> uses = new ArrayList<>();
        List<KeyRun> runs = new ArrayList<>(List.of(target.withBuckets(0, until << MERGE_BITS)));
        for (KeyRun run : saved.runs()) {
            if (isSource(run, target)) {
                for (int bucket = from; bucket < until; bucket++) {
                    uses.addAll(buckets.read(run, bucket));
                }
                Buckets.delete(changes, run, from, until);
                runs.add(run.withBuckets(until, run.until()));
            } else if (run.id() != target.id()) {
                runs.add(run);
            }
        }
        Buckets.put(changes, target, target.until(), until << MERGE_BITS, uses);
        write(changes, new SavedKeys(saved.mark(), saved.knownFrom(), saved.nextId() + 1, runs));
    }

    private void delete(KeyRun over, long start) {
        int until = Math.min(over.from() + stepBuckets * MERGED_RUNS, over.until());
        Map<String, byte[]> changes = new TreeMap<>();
        Buckets.delete(changes, over, over.from(), until);
        List<KeyRun> runs = new ArrayList<>(saved.runs());
        runs.replaceAll(run -> run.equals(over) ? run.withBuckets(until, run.until()) : run);
        write(
                changes,
                new SavedKeys(
                        saved.mark().withStart(start), Math.max(saved.knownFrom(), over.end()), saved.nextId(), runs));
    }

    /** Leaves out the runs without buckets, and orders the others by their entries. */
    private void write(Map<String, byte[]> changes, SavedKeys next) {
        List<KeyRun> runs = next.runs().stream()
                .filter(run -> run.from() < run.until())
                .sorted(Comparator.comparingLong(KeyRun::end))
                .toList();
        SavedKeys ordered = new SavedKeys(next.mark(), next.knownFrom(), next.nextId(), runs);
        changes.put(CONTENTS, ordered.encode());
        store.write(changes);
        deleted.addAndGet(
                changes.values().stream().filter(value -> value.length == 0).count());
        publish(ordered);
    }

    private void publish(SavedKeys next) {
        buckets.cache(next.runs());
        saved = next;
    }
}
