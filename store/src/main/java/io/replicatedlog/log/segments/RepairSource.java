package io.replicatedlog.log.segments;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import java.io.IOException;

/** The source of entries that replace damaged ones: other nodes of the same log. Calls may block. */
@FunctionalInterface
public interface RepairSource {

    /**
     * Fetches some committed entries from an offset; none if the nodes that answer know no further committed entries.
     *
     * @param previousEpoch the epoch of the preceding entry, which must be the same on the other node
     * @throws TrimmedException if the nodes that answer have trimmed that offset
     * @throws IOException if no node answers; the message names the reason
     */
    Records committed(long from, long previousEpoch) throws IOException;
}
