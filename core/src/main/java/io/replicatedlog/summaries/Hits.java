package io.replicatedlog.summaries;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * Some blocks of one section.
 *
 * @param bounds the first offset of each block of the section, and then its end
 */
record Hits(long[] bounds, BitSet blocks) {

    static final Hits NONE = new Hits(new long[0], new BitSet());

    static Hits all(Section section) {
        return new Hits(new long[] {section.first(), section.end()}, BitSet.valueOf(new long[] {1}));
    }

    /** The first run of hits at or after an offset of the section. */
    Optional<Span> first(long from) {
        int block = blocks.isEmpty() ? -1 : blocks.nextSetBit(blockOf(from));
        return block < 0
                ? Optional.empty()
                : Optional.of(new Span(Math.max(from, bounds[block]), bounds[blocks.nextClearBit(block)]));
    }

    /** The last run of hits before an offset, which follows an entry of the section. */
    Optional<Span> last(long before) {
        int block = blocks.isEmpty() ? -1 : blocks.previousSetBit(blockOf(before - 1));
        return block < 0
                ? Optional.empty()
                : Optional.of(
                        new Span(bounds[blocks.previousClearBit(block) + 1], Math.min(before, bounds[block + 1])));
    }

    private int blockOf(long offset) {
        int index = Arrays.binarySearch(bounds, offset);
        return index >= 0 ? index : -index - 2;
    }
}
