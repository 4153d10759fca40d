package io.replicatedlog.summaries;

/**
 * The sizes of blocks and sections. Tests use small ones.
 *
 * @param blockEntries fewer if the entries are large
 * @param sectionTerms a section is complete once its blocks have so many, or at {@code sectionBlocks}. Each takes four bytes of heap
 *     until then
 */
public record SummaryLimits(int blockEntries, int sectionBlocks, int sectionTerms) {

    public static final SummaryLimits DEFAULT = new SummaryLimits(128, 2_048, 2_000_000);
}
