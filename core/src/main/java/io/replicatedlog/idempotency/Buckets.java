package io.replicatedlog.idempotency;

import io.replicatedlog.streams.DamagedStoreException;
import io.replicatedlog.streams.SortedStore;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;

/**
 * The buckets of the runs as values of a store. One value holds hundreds of keys, because a write for each key would cost more than a
 * batched append itself.
 *
 * <pre>
 * "f" run bucket    a Bloom filter, in which each key sets five bits of one word
 * "u" run bucket    the number of keys, and the two numbers of each {@link KeyUse}; release 0.11.0 wrote a third one
 * </pre>
 *
 * <p>Nearly every look-up ends at a filter, so filters stay on the heap up to a limit. Thread-safe.
 */
final class Buckets {

    /** With two bytes for each key, about one look-up in 200 reads a bucket in vain. */
    private static final int KEYS_PER_WORD = 4;

    private static final int BITS_PER_KEY = 5;
    private static final int USE_BYTES = 2 * Long.BYTES;

    /** A run keeps its filters on the heap if all cached runs together have at most so many buckets, of about 1 kB each. */
    private static final long MAX_CACHED_BUCKETS = 32_000;

    private static final String FILTER = "f";
    private static final String USES = "u";

    private final SortedStore store;

    /** By the id of a run, its filters as far as they have been read. */
    private volatile Map<Long, AtomicReferenceArray<long[]>> filters = Map.of();

    Buckets(SortedStore store) {
        this.store = store;
    }

    private static String key(String kind, KeyRun run, int bucket) {
        return kind + HexFormat.of().toHexDigits(run.id()) + HexFormat.of().toHexDigits(bucket);
    }

    /** Chooses the runs whose filters stay on the heap. Small ones come first, because each run saves one read. */
    void cache(List<KeyRun> runs) {
        Map<Long, AtomicReferenceArray<long[]>> chosen = new HashMap<>();
        long buckets = 0;
        for (KeyRun run :
                runs.stream().sorted(Comparator.comparingInt(KeyRun::bits)).toList()) {
            buckets += run.buckets();
            if (buckets <= MAX_CACHED_BUCKETS) {
                AtomicReferenceArray<long[]> known = filters.get(run.id());
                chosen.put(run.id(), known == null ? new AtomicReferenceArray<>(run.buckets()) : known);
            }
        }
        filters = chosen;
    }

    /**
     * The last use of a key in a run; {@code null} if it has none.
     *
     * @throws DamagedStoreException also if the bucket has just been deleted
     */
    KeyUse find(KeyRun run, long hash) {
        int bucket = run.bucketOf(hash);
        if (!run.has(bucket)) {
            return null;
        }
        long[] filter = filter(run, bucket);
        long bits = bitsOf(hash);
        if ((filter[wordOf(hash, filter.length)] & bits) != bits) {
            return null;
        }
        return read(run, bucket).stream().filter(use -> use.hash() == hash).reduce(null, KeyUse::later);
    }

    private long[] filter(KeyRun run, int bucket) {
        AtomicReferenceArray<long[]> cached = filters.get(run.id());
        long[] filter = cached == null ? null : cached.get(bucket);
        if (filter == null) {
            LongBuffer words = value(FILTER, run, bucket).asLongBuffer();
            filter = new long[words.remaining()];
            words.get(filter);
            if (cached != null) {
                cached.set(bucket, filter);
            }
        }
        return filter;
    }

    /** The first bits of a hash choose the bucket, so the filter mixes all of them. */
    private static long bitsOf(long hash) {
        long mixed = hash * 0x9E3779B97F4A7C15L;
        long bits = 0;
        for (int i = 1; i <= BITS_PER_KEY; i++) {
            bits |= 1L << (mixed >>> Long.SIZE - 6 * i);
        }
        return bits;
    }

    private static int wordOf(long hash, int words) {
        return (int) ((hash & 0xFFFF_FFFFL) * words >>> Integer.SIZE);
    }

    List<KeyUse> read(KeyRun run, int bucket) {
        ByteBuffer in = value(USES, run, bucket);
        int count = in.getInt();
        List<KeyUse> uses = new ArrayList<>(count);
        for (int at = in.position(); at < in.limit(); at += in.remaining() / count) {
            uses.add(new KeyUse(in.getLong(at), in.getLong(at + Long.BYTES)));
        }
        return uses;
    }

    private ByteBuffer value(String kind, KeyRun run, int bucket) {
        byte[] value = store.get(key(kind, run, bucket));
        if (value == null) {
            throw new DamagedStoreException("a bucket of keys is missing");
        }
        return ByteBuffer.wrap(value);
    }

    /** Adds the values of the buckets {@code [from, until)} to a write. The uses must belong to these buckets. */
    static void put(Map<String, byte[]> changes, KeyRun run, int from, int until, Collection<KeyUse> uses) {
        List<List<KeyUse>> buckets = Stream.<List<KeyUse>>generate(ArrayList::new)
                .limit(until - from)
                .toList();
        uses.forEach(use -> buckets.get(run.bucketOf(use.hash()) - from).add(use));
        for (int bucket = from; bucket < until; bucket++) {
            List<KeyUse> own = buckets.get(bucket - from);
            long[] filter = new long[1 + own.size() / KEYS_PER_WORD];
            ByteBuffer out =
                    ByteBuffer.allocate(Integer.BYTES + own.size() * USE_BYTES).putInt(own.size());
            for (KeyUse use : own) {
                filter[wordOf(use.hash(), filter.length)] |= bitsOf(use.hash());
                out.putLong(use.hash()).putLong(use.last());
            }
            ByteBuffer words = ByteBuffer.allocate(filter.length * Long.BYTES);
            words.asLongBuffer().put(filter);
            changes.put(key(FILTER, run, bucket), words.array());
            changes.put(key(USES, run, bucket), out.array());
        }
    }

    /** Adds the deletion of the buckets {@code [from, until)} to a write. */
    static void delete(Map<String, byte[]> changes, KeyRun run, int from, int until) {
        for (int bucket = from; bucket < until; bucket++) {
            changes.put(key(FILTER, run, bucket), new byte[0]);
            changes.put(key(USES, run, bucket), new byte[0]);
        }
    }
}
