package io.replicatedlog.api.read;

import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.secondary.Receiver;
import io.replicatedlog.secondary.Replica;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.OptionalLong;

/**
 * Detects readers of a log that has been replaced: they ask for offsets beyond the end of the whole log, on whichever
 * node that end is. Thread-safe.
 */
@ApplicationScoped
class ReplacedLogDetector {

    @Inject
    private Log log;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private Replica replica;

    @Inject
    private Receiver receiver;

    /** The number of calls of the primary that this node has answered; a point in time for {@link #endBefore}. */
    long calls() {
        return receiver.calls();
    }

    /**
     * The end of the log, if it is certainly before an offset. The primary knows its end; another node does after two
     * calls of the primary, of which the second one was sent after {@code since}.
     */
    OptionalLong endBefore(long offset, long since) {
        long end = log.end();
        if (offset <= end) {
            return OptionalLong.empty();
        }
        if (primaryLog.isEstablished()) {
            return readOnlyMode.reason().isEmpty() ? OptionalLong.of(end) : OptionalLong.empty();
        }
        OptionalLong told = replica.status().primaryEnd();
        return receiver.calls() >= since + 2 && told.isPresent() && told.getAsLong() < offset
                ? told
                : OptionalLong.empty();
    }
}
