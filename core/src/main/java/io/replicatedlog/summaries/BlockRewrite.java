package io.replicatedlog.summaries;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Summarizes the blocks again that have lost messages to erasures or a trim.
 *
 * @param start of the log
 */
record BlockRewrite(ShownRecords shown, ErasePlan plan, long start) {

    /** Asking the plan takes a look-up for each erasure, so it is asked for so many blocks at once. */
    private static final int GROUP_BLOCKS = 64;

    boolean mayChange(Section section) {
        return section.trimmedTo() < start || plan.places().maySelect(section.first(), section.end());
    }

    /** All blocks of the section; empty if none has changed. */
    Optional<List<Block>> of(Section section) throws IOException {
        List<Block> blocks = new ArrayList<>(section.blocks());
        boolean hasChanged = false;
        boolean maySelect = false;
        for (int i = 0; i < blocks.size(); i++) {
            Block block = blocks.get(i);
            if (i % GROUP_BLOCKS == 0) {
                Block last = blocks.get(Math.min(i + GROUP_BLOCKS, blocks.size()) - 1);
                maySelect = plan.places().maySelect(block.first(), last.end());
            }
            boolean isTrimmed = Math.max(block.first(), section.trimmedTo()) < Math.min(block.end(), start);
            List<Records> kept = isTrimmed || maySelect ? read(block) : List.of();
            if (isTrimmed || kept.stream().anyMatch(this::hasSelected)) {
                blocks.set(i, Block.of(block.first(), block.end(), kept));
                hasChanged = true;
            }
        }
        return hasChanged ? Optional.of(blocks) : Optional.empty();
    }

    private List<Records> read(Block block) throws IOException {
        List<Records> kept = new ArrayList<>();
        for (long next = Math.max(block.first(), start); next < block.end(); ) {
            Records records = shown.page(next, block.end(), ReadLevel.COMMITTED);
            if (records.isEmpty()) {
                throw new IOException("the log was replaced");
            }
            plan.pace().accept(records.sizeInBytes());
            kept.add(records);
            next = records.end();
        }
        return kept;
    }

    private boolean hasSelected(Records records) {
        return LongStream.range(records.first(), records.end())
                .anyMatch(offset -> records.isErasedAt(offset)
                        && plan.erasures().select(offset, Objects.requireNonNullElse(records.streamAt(offset), "")));
    }
}
