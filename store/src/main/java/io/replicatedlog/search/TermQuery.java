package io.replicatedlog.search;

import java.util.BitSet;
import java.util.function.ObjIntConsumer;

/** The {@link Terms} that a block of entries must have if it is to contain a match. Immutable. */
@FunctionalInterface
public interface TermQuery {

    /** Rules no block out. */
    TermQuery ANY = (blocks, index) -> {};

    /**
     * Removes the blocks that cannot match.
     *
     * @param index removes the blocks that lack a term
     */
    void narrow(BitSet blocks, ObjIntConsumer<BitSet> index);

    static TermQuery of(int term) {
        return (blocks, index) -> {
            if (!blocks.isEmpty()) {
                index.accept(blocks, term);
            }
        };
    }

    default boolean isAny() {
        return equals(ANY);
    }

    default TermQuery and(TermQuery other) {
        if (isAny() || other.isAny()) {
            return isAny() ? other : this;
        }
        return (blocks, index) -> {
            narrow(blocks, index);
            other.narrow(blocks, index);
        };
    }

    default TermQuery or(TermQuery other) {
        if (isAny() || other.isAny()) {
            return ANY;
        }
        return (blocks, index) -> {
            BitSet rest = (BitSet) blocks.clone();
            narrow(blocks, index);
            rest.andNot(blocks);
            other.narrow(rest, index);
            blocks.or(rest);
        };
    }
}
