package io.replicatedlog.search;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * What an entry can be found by: the prefixes of its stream, its writer, and each value of its JSON with the path. A term is a hash of
 * {@value #BITS} bits. An entry has the terms of every query that it matches, and may have those of others. Stateless.
 */
public final class Terms {

    public static final int BITS = 31;

    /** Stored terms are valid only for this version. It includes that of Java, whose Unicode tables decide about case and accents. */
    public static final int VERSION = 1_000 + Runtime.version().feature();

    /** The entries of the kind {@code ERASURE}. */
    public static final TermQuery ERASURES = TermQuery.of(Kind.ERASURE.term(0, 0));

    /** A message beyond these limits counts as having every value, and so is read by each search for one. */
    static final int MAX_VALUES = 1_000;

    static final int MAX_PATH_CHARS = 1_000;
    static final int MAX_MESSAGE_BYTES = 256 << 10;

    /** A name that ends with a UUID would otherwise have many prefixes of its own. */
    private static final int MAX_PREFIXES = 6;

    private enum Kind {
        PREFIX,
        ERASED,
        ERASURE,
        WRITER,
        VALUE,
        EVERY_VALUE;

        /** The golden ratio, which spreads similar numbers over the highest bits. */
        private static final long SPREAD = 0x9E3779B97F4A7C15L;

        int term(int name, int value) {
            return (int) (((ordinal() * SPREAD + name) * SPREAD + value) * SPREAD >>> Long.SIZE - BITS);
        }
    }

    private Terms() {}

    /** Passes on the terms of the entry at an offset, some of them repeatedly. */
    public static void of(Records records, long offset, IntConsumer terms) {
        Entry.Kind kind = records.kindAt(offset);
        String stream = records.streamAt(offset);
        String name = stream == null ? "" : stream;
        prefixes(name, prefix -> terms.accept(Kind.PREFIX.term(prefix, 0)));
        if (kind == Entry.Kind.ERASED) {
            terms.accept(Kind.ERASED.term(0, 0));
            prefixes(name, prefix -> terms.accept(Kind.ERASED.term(prefix, 0)));
            return;
        }
        if (kind == Entry.Kind.ERASURE) {
            terms.accept(Kind.ERASURE.term(0, 0));
        }
        terms.accept(Kind.WRITER.term(records.writerAt(offset).hashCode(), 0));
        if (records.messageSizeAt(offset) > MAX_MESSAGE_BYTES || !values(records.messageAt(offset), terms)) {
            terms.accept(Kind.EVERY_VALUE.term(0, 0));
        }
    }

    /** Passes on the hash of each prefix that ends with a separator, the shortest first. */
    private static void prefixes(String name, IntConsumer hashes) {
        int count = 0;
        for (int end = 1; end <= name.length() && count < MAX_PREFIXES; end++) {
            if (!Character.isLetterOrDigit(name.charAt(end - 1))) {
                hashes.accept(hash(name, end));
                count++;
            }
        }
    }

    /** @return false if some values were left out */
    private static boolean values(String message, IntConsumer terms) {
        int[] room = {MAX_VALUES};
        JsonValues.each(message, (path, type, text) -> {
            room[0] = path.length() > MAX_PATH_CHARS ? -1 : room[0] - 1;
            if (room[0] >= 0) {
                int end = path.length();
                while (end > 0 && path.charAt(end - 1) == '.') { // an empty name adds nothing to a path
                    end--;
                }
                int name = hash(path, end);
                String value = text.get();
                String composed = Accents.composed(value);
                terms.accept(Kind.VALUE.term(name, SearchedValue.hash(value)));
                if (!composed.equals(value)) {
                    terms.accept(Kind.VALUE.term(name, SearchedValue.hash(composed)));
                }
            }
        });
        return room[0] >= 0;
    }

    private static int hash(CharSequence text, int end) {
        int hash = 0;
        for (int i = 0; i < end; i++) {
            hash = 131 * hash + text.charAt(i);
        }
        return hash;
    }

    /** The entries of the streams with a prefix, erased or not. Only the part up to its last separator rules blocks out. */
    public static TermQuery ofPrefix(String prefix) {
        return longest(Kind.PREFIX, prefix, TermQuery.ANY);
    }

    /** The erased entries of the streams with a prefix. The empty prefix includes entries without a stream. */
    public static TermQuery ofErased(String prefix) {
        return longest(Kind.ERASED, prefix, TermQuery.of(Kind.ERASED.term(0, 0)));
    }

    private static TermQuery longest(Kind kind, String prefix, TermQuery withoutSeparator) {
        TermQuery[] longest = {withoutSeparator};
        prefixes(prefix, hash -> longest[0] = TermQuery.of(kind.term(hash, 0)));
        return longest[0];
    }

    static TermQuery ofWriter(String writer) {
        return TermQuery.of(Kind.WRITER.term(writer.hashCode(), 0));
    }

    /** The messages that have all these values. */
    static TermQuery ofValues(List<String> paths, List<SearchedValue> values) {
        return IntStream.range(0, paths.size())
                .mapToObj(i -> TermQuery.of(Kind.VALUE.term(
                        hash(paths.get(i), paths.get(i).length()), values.get(i).hash())))
                .reduce(TermQuery.ANY, TermQuery::and)
                .or(TermQuery.of(Kind.EVERY_VALUE.term(0, 0)));
    }
}
