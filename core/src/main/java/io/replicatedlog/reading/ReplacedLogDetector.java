package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import io.replicatedlog.runtime.ReadOnlyMode;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects readers of a log that has been replaced: they ask for offsets beyond the end of the whole log, on whichever
 * node that end is. Thread-safe.
 *
 * @param primaryEnd the end of the primary's log, as its last call told this node
 * @param calls the number of the primary's calls that this node has answered
 */
public record ReplacedLogDetector(
        Log log,
        ReadOnlyMode readOnlyMode,
        BooleanSupplier isPrimary,
        Supplier<OptionalLong> primaryEnd,
        LongSupplier calls) {

    /** A point in time for {@link #endBefore}. */
    long now() {
        return calls.getAsLong();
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
        if (isPrimary.getAsBoolean()) {
            return readOnlyMode.reason().isEmpty() ? OptionalLong.of(end) : OptionalLong.empty();
        }
        OptionalLong told = primaryEnd.get();
        return now() >= since + 2 && told.isPresent() && told.getAsLong() < offset ? told : OptionalLong.empty();
    }
}
