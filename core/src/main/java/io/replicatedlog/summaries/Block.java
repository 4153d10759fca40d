package io.replicatedlog.summaries;

import io.replicatedlog.log.Records;
import io.replicatedlog.search.Terms;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The summary of the entries in {@code [first, end)}.
 *
 * @param terms ascending; never changed
 */
record Block(long first, long end, int[] terms) {

    /** @param kept the records of that range, without the trimmed ones */
    static Block of(long first, long end, List<Records> kept) {
        IntStream.Builder found = IntStream.builder();
        for (Records records : kept) {
            for (long offset = records.first(); offset < records.end(); offset++) {
                Terms.of(records, offset, found);
            }
        }
        int[] terms = found.build().toArray();
        Arrays.sort(terms);
        int distinct = 0;
        for (int term : terms) {
            if (distinct == 0 || term != terms[distinct - 1]) {
                terms[distinct++] = term;
            }
        }
        return new Block(first, end, Arrays.copyOf(terms, distinct));
    }

    boolean has(int term) {
        return Arrays.binarySearch(terms, term) >= 0;
    }
}
