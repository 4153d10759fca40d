package io.replicatedlog.client;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The writers of the entries that the client has read, for as long as each entry is reachable. The entries are released records:
 * another component would break the record patterns of applications, and their comparisons with entries that they construct.
 * Thread-safe.
 */
final class EntryWriters {

    private static final Map<Key, String> WRITERS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Record> COLLECTED = new ReferenceQueue<>();

    private EntryWriters() {}

    /** @param writer empty for none */
    static <E extends Record> E attach(E entry, String writer) {
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            WRITERS.remove(key);
        }
        if (!writer.isEmpty()) {
            WRITERS.put(new Key(entry, COLLECTED), writer);
        }
        return entry;
    }

    /** Empty for none. */
    static String of(Record entry) {
        try {
            return WRITERS.getOrDefault(new Key(entry, null), "");
        } finally {
            Reference.reachabilityFence(entry);
        }
    }

    /** Compares by identity: equal entries of two logs, or of a forged copy, may have different writers. */
    private static final class Key extends WeakReference<Record> {

        private final int hash;

        Key(Record entry, ReferenceQueue<Record> queue) {
            super(entry, queue);
            hash = System.identityHashCode(entry);
        }

        @Override
        public boolean equals(Object other) {
            Record entry = get();
            return this == other || entry != null && other instanceof Key key && key.refersTo(entry);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
