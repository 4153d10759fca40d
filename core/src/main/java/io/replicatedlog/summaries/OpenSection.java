package io.replicatedlog.summaries;

import io.replicatedlog.search.TermQuery;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The section that is being built, on the heap. A restart builds it again. Immutable. */
record OpenSection(List<Block> blocks, long trimmedTo) implements Section {

    OpenSection with(Block next) {
        return new OpenSection(Stream.concat(blocks.stream(), Stream.of(next)).toList(), trimmedTo);
    }

    int terms() {
        return blocks.stream().mapToInt(block -> block.terms().length).sum();
    }

    @Override
    public long first() {
        return blocks.get(0).first();
    }

    @Override
    public long end() {
        return blocks.getLast().end();
    }

    @Override
    public Hits find(TermQuery query, Span range) {
        BitSet found = new BitSet();
        for (int i = blocks.size() - 1; i >= 0 && blocks.get(i).end() > range.from(); i--) {
            found.set(i, blocks.get(i).first() < range.until());
        }
        query.narrow(found, (some, term) -> {
            for (int i = some.nextSetBit(0); i >= 0; i = some.nextSetBit(i + 1)) {
                some.set(i, blocks.get(i).has(term));
            }
        });
        return found.isEmpty() ? Hits.NONE : new Hits(bounds(), found);
    }

    /** As {@link Hits#bounds}. */
    long[] bounds() {
        return LongStream.concat(blocks.stream().mapToLong(Block::first), LongStream.of(end()))
                .toArray();
    }
}
