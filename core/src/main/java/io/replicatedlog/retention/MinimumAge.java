package io.replicatedlog.retention;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Log;
import io.replicatedlog.settings.Keep;
import io.replicatedlog.syntax.Age;
import java.util.Optional;

/**
 * Says how far the log may be trimmed under {@link Keep}. Thread-safe.
 *
 * @param keep empty to allow every trim
 */
public record MinimumAge(Optional<Age> keep, Log log, MeasuredAges ages) {

    /** The highest start of the log that is allowed, up to the wanted one. */
    long allowed(long wanted) {
        return keep.map(age -> Math.min(wanted, Math.max(log.start(), ages.olderThan(age.ms()))))
                .orElse(wanted);
    }
}
