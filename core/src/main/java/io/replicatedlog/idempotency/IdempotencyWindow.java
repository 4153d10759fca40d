package io.replicatedlog.idempotency;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.runtime.RequestRefusedException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The idempotency keys of the last entries of a log, with what was appended under each. This index can be rebuilt from
 * the entries at any time. A key counts while its last entry is among the last entries, and for a limited time on a
 * monotonic clock. The age of an entry that is read from the log is limited by both the wall clock and the other
 * timestamps, so a single wrong clock does not end a key early.
 *
 * <p>The index covers the entries below an offset. The {@link KeyReader} raises that offset to the
 * {@linkplain #require required} one; the entries up to there must not be replaced before {@link #release}.
 *
 * <p>Thread-safe: guarded by its own monitor, which is never held while the log is read.
 */
public final class IdempotencyWindow {

    private static final ByteBuffer NO_DIGEST = ByteBuffer.allocate(0);

    private static final BitSet NONE_ERASED = new BitSet(0);

    private final Limits limits;

    /** Ordered by offset. */
    private final Map<String, Known> known = new LinkedHashMap<>();

    /** The incarnation of the storage from which the entries were read. */
    private long incarnation;

    /** The keys of all entries below this offset are known. */
    private long covered;

    /** The keys of all entries below this offset must be known. */
    private long required;

    /** {@link #known} has the key of every append that ends at or after this offset, and below {@link #covered}. */
    private long knownFrom;

    /** The offset up to which the replaced log was committed. */
    private long replaced;

    /** The highest timestamp that was read. An entry below it has a timestamp from a clock that was behind. */
    private long latestMs = Long.MIN_VALUE;

    /** True once the key of an erased entry was read. */
    private boolean hasFingerprints;

    /** Increases whenever entries that were read may have been replaced. */
    private long releases;

    /**
     * Limits for remembered keys.
     *
     * @param entries the number of last entries of the log whose keys are remembered; 0 for none
     * @param ageMs the time after the append for which a key is remembered, in milliseconds
     */
    public record Limits(int entries, long ageMs) {}

    /**
     * The append that used a key.
     *
     * @param timestamp of its entries
     * @param atMs the time of the append on the monotonic clock; if that is uncertain, a later time
     * @param digest of its messages; {@code null} until they are read, empty if some of them were trimmed
     * @param erased the indexes of the messages that count as empty for the digest; never changed
     */
    public record Known(long first, int count, long timestamp, long atMs, ByteBuffer digest, BitSet erased) {

        Known(long first, int count, long timestamp, long atMs, ByteBuffer digest) {
            this(first, count, timestamp, atMs, digest, NONE_ERASED);
        }

        public long last() {
            return first + count - 1;
        }
    }

    /** The entries whose keys must be read next: {@code [from, end)}. */
    record Gap(long from, long end, long releases) {}

    public IdempotencyWindow(Limits limits) {
        this.limits = limits;
    }

    /**
     * Requires the keys of the entries in {@code [start, end)} and forgets others.
     *
     * @param start of the log
     * @param opening as {@link io.replicatedlog.log.Log#incarnation}; when it changes, all keys are read again
     */
    public synchronized void require(long start, long end, long opening) {
        if (end < covered) {
            replaced = Math.max(replaced, covered);
        }
        if (opening != incarnation || end < covered) {
            startOver(opening);
        }
        required = end;
        forget(one -> one.last() < start);
    }

    /** Forgets the keys of entries from {@code committed} on, because these entries may be replaced from now on. */
    public synchronized void release(long committed) {
        covered = isComplete() ? committed : Math.min(covered, committed);
        required = covered;
        knownFrom = Math.min(knownFrom, covered);
        releases++;
        known.values().removeIf(one -> one.last() >= committed);
    }

    private void startOver(long opening) {
        incarnation = opening;
        covered = 0;
        required = 0;
        knownFrom = 0;
        latestMs = Long.MIN_VALUE;
        releases++;
        known.clear();
    }

    /** Returns whether all required keys are known. */
    synchronized boolean isComplete() {
        return covered >= required;
    }

    /**
     * The next entries to read.
     *
     * @param start of the log
     * @return empty if all required keys are known, or the storage was reopened since
     */
    synchronized Optional<Gap> gap(long start, long opening) {
        if (opening != incarnation) {
            return Optional.empty();
        }
        long first = Math.min(required, Math.max(start, required - limits.entries()));
        if (first > covered) {
            covered = first;
            knownFrom = first;
        }
        return isComplete() ? Optional.empty() : Optional.of(new Gap(covered, required, releases));
    }

    /**
     * Adds the keys of the first entries of a gap. Ignores them if they may have been replaced since.
     *
     * @param nowMs on the monotonic clock
     * @param presentMs the lower of the wall clock and the timestamp of the newest entry
     */
    synchronized void learn(Gap gap, Records records, long nowMs, long presentMs) {
        if (gap.releases() != releases || gap.from() != covered) {
            return;
        }
        for (long offset = records.first(); offset < records.end(); offset++) {
            Entry entry = records.headerAt(offset);
            latestMs = Math.max(latestMs, entry.timestamp());
            if (!entry.key().isEmpty() && !entry.isContinued()) {
                int count = RecordFormat.index(entry.group()) + 1;
                long atMs = nowMs - Math.max(0, presentMs - latestMs);
                boolean isErased = Entry.isFingerprint(entry.key());
                hasFingerprints |= isErased;
                put(entry.key(), new Known(offset - count + 1, count, entry.timestamp(), atMs, null));
            }
        }
        covered = records.end();
        forget(covered, nowMs);
    }

    /** The append under this key, if its messages must still be {@linkplain #read read} before {@link #find}. */
    synchronized Optional<Known> unread(String key) {
        return Optional.ofNullable(known.get(storedKey(key))).filter(one -> one.digest() == null);
    }

    private String storedKey(String key) {
        return hasFingerprints && !known.containsKey(key) ? Entry.fingerprint(key) : key;
    }

    /**
     * Sets the entries of the append under a key. An erased entry still has its stream, which a repetition must match.
     *
     * @param entries empty if some of them were trimmed
     */
    synchronized void read(String key, Known one, List<Entry> entries) {
        BitSet erased = new BitSet(0);
        for (int i = 0; i < entries.size(); i++) {
            erased.set(i, entries.get(i).kind() == Entry.Kind.ERASED);
        }
        ByteBuffer digest = entries.isEmpty()
                ? NO_DIGEST
                : digest(
                        entries.stream()
                                .map(entry -> entry.message().getBytes(UTF_8))
                                .toList(),
                        entries.stream().map(Entry::stream).toList(),
                        erased);
        known.replace(
                storedKey(key), one, new Known(one.first(), one.count(), one.timestamp(), one.atMs(), digest, erased));
    }

    /**
     * Finds an earlier append under the same key.
     *
     * @param end of the log
     * @param nowMs on the monotonic clock
     * @return empty if there is none
     * @throws RequestRefusedException if the earlier append had other messages, if the keys have not been read yet, or
     *     if the key may have been forgotten and the client says that it repeats the append
     */
    public synchronized Optional<Known> find(KeyedAppend append, long end, long nowMs) {
        forget(end, nowMs);
        String key = storedKey(append.key());
        Known earlier = known.get(key);
        if (!isComplete() || earlier != null && earlier.digest() == null) {
            throw new RequestRefusedException(
                    RequestRefusedException.Reason.READ_ONLY,
                    "The new primary is still reading the used Idempotency-Keys; try again in a moment");
        }
        if (earlier != null && isOver(earlier, end, nowMs)) {
            known.remove(key);
            forgotten(earlier);
            earlier = null;
        }
        if (earlier == null) {
            append.since().ifPresent(since -> requireAllKnown(since, end));
            return Optional.empty();
        }
        if (earlier.digest().hasRemaining()
                && !earlier.digest().equals(digest(append.messages(), append.streams(), earlier.erased()))) {
            throw new RequestRefusedException(
                    RequestRefusedException.Reason.KEY_REUSED,
                    "This Idempotency-Key was used for " + earlier.count() + " other "
                            + (earlier.count() == 1 ? "message" : "messages") + " from offset " + earlier.first()
                            + " on; use a new key for each append, and the same body when you repeat one");
        }
        return Optional.of(earlier);
    }

    /** A {@code since} offset beyond the end, or one that may be of the replaced log, is ignored. */
    private void requireAllKnown(long since, long end) {
        long from = since > replaced && since <= end ? since : 0;
        if (from < knownFrom) {
            throw new RequestRefusedException(
                    RequestRefusedException.Reason.KEY_FORGOTTEN,
                    "Unknown Idempotency-Key; only keys of appends from offset " + knownFrom
                            + " on are remembered: read the log from offset " + from
                            + " on. If the message is missing, send it again with the end of what you have"
                            + " read as Idempotency-Since");
        }
    }

    /**
     * Adds an append at {@code nowMs}, from offset {@code first} on.
     *
     * @param timestamp of their entries
     */
    public synchronized void add(KeyedAppend append, long first, long timestamp, long nowMs) {
        int count = append.messages().size();
        ByteBuffer digest = digest(append.messages(), append.streams(), NONE_ERASED);
        put(append.key(), new Known(first, count, timestamp, nowMs, digest));
        forget(first + count, nowMs);
    }

    private void put(String key, Known one) {
        known.remove(key); // moves the key to the end of the order
        known.put(key, one);
    }

    private void forget(long end, long nowMs) {
        forget(one -> isOver(one, end, nowMs));
    }

    private void forget(Predicate<Known> isOver) {
        Iterator<Known> oldest = known.values().iterator();
        while (oldest.hasNext()) {
            Known one = oldest.next();
            if (!isOver.test(one)) {
                return;
            }
            oldest.remove();
            forgotten(one);
        }
    }

    private void forgotten(Known one) {
        knownFrom = Math.max(knownFrom, one.last() + 1);
    }

    private boolean isOver(Known one, long end, long nowMs) {
        return one.last() < end - limits.entries() || nowMs - one.atMs() > limits.ageMs();
    }

    private static ByteBuffer digest(List<byte[]> messages, List<String> streams, BitSet erased) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            for (int i = 0; i < messages.size(); i++) {
                byte[] message = erased.get(i) ? new byte[0] : messages.get(i);
                sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, message.length));
                sha256.update(message);
            }
            for (int i = 0; i < streams.size(); i++) {
                if (!streams.get(i).isEmpty()) {
                    sha256.update((i + ":" + streams.get(i) + '\n').getBytes(US_ASCII));
                }
            }
            return ByteBuffer.wrap(sha256.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java platform has SHA-256", e);
        }
    }
}
