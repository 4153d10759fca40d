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

    /** The blocks that may match. Those outside the range may be missing. */
    Hits find(TermQuery query, Span range) throws IOException;

    /** Takes as much heap as an {@link OpenSection}. */
    List<Block> blocks() throws IOException;
}
