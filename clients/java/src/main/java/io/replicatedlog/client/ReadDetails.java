package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.History;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Members of an entry, a page or a bookmark that the client has read, kept for as long as that object is reachable. These are released records: another component would break the record patterns of applications, and their comparisons with records that
 * they construct. Thread-safe.
 *
 * @param writer empty for none
 * @param erased for a page, true if erased entries are left out
 * @param lastEntry of a bookmark
 * @param history of a bookmark whose text has named the ancestors of its log; otherwise {@code null}
 */
record ReadDetails(String writer, boolean erased, boolean erasure, Position lastEntry, History history) {

    private static final ReadDetails NONE = new ReadDetails("", false, false);
    private static final Map<Key, ReadDetails> ATTACHED = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Record> COLLECTED = new ReferenceQueue<>();

    ReadDetails(String writer, boolean erased, boolean erasure) {
        this(writer, erased, erasure, Position.START, null);
    }

    static ReadDetails ofPage(boolean erased) {
        return new ReadDetails("", erased, false);
    }

    <R extends Record> R attachTo(R read) {
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            ATTACHED.remove(key);
        }
        if (!writer.isEmpty() || erased || erasure || lastEntry.offset() >= 0 || history != null) {
            ATTACHED.put(new Key(read, COLLECTED), this);
        }
        return read;
    }

    static ReadDetails of(Record read) {
        try {
            return ATTACHED.getOrDefault(new Key(read, null), NONE);
        } finally {
            Reference.reachabilityFence(read);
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
