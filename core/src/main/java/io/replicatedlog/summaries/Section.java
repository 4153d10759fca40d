package io.replicatedlog.summaries;

import io.replicatedlog.search.TermQuery;
import java.io.IOException;
import java.util.List;

/** The summaries of consecutive blocks, at least one. Thread-safe. */
sealed interface Section permits OpenSection, SectionFile {

    long first();

    long end();

    /** The section has no term of an entry below this offset. */
    long trimmedTo();

    /** Returns whether the log has entries again that were trimmed from this section, as after older files were put back. */
    default boolean lacksEntriesFrom(long logStart) {
        return trimmedTo() > Math.max(first(), logStart);
    }

    /** The blocks that may match. Those outside the range may be missing. */
    Hits find(TermQuery query, Span range) throws IOException;

    /** Takes as much heap as an {@link OpenSection}. */
    List<Block> blocks() throws IOException;
}
