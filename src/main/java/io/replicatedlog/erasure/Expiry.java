package io.replicatedlog.erasure;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.retention.MeasuredAge;
import io.replicatedlog.settings.StorageConfig;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.Clock;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Appends an erasure whenever messages of some streams have reached their {@linkplain MeasuredAge measured age}.
 *
 * <p>Not thread-safe: run regularly, by one thread at a time, on primaries and secondaries.
 */
public final class Expiry {

    private static final Logger LOG = Logger.getLogger(Expiry.class.getName());

    /** Two erasures are this fraction of the age apart, but at most an hour. */
    private static final int STEPS = 100;

    private static final long MAX_STEP_MS = 3_600_000;

    private final StorageConfig.Expire rule;
    private final MeasuredAge age;
    private final PrimaryLog primary;
    private final ErasureRequests requests;
    private final Clock clock;

    /** In {@link #checkedIn}, these streams have no message below this offset. */
    private long checked;

    private Optional<Epoch> checkedIn = Optional.empty();
    private long dueMs = Long.MIN_VALUE;
    private boolean hasWarned;

    public Expiry(
            StorageConfig.Expire rule, Storage storage, PrimaryLog primary, ErasureRequests requests, Clock clock) {
        this.rule = rule;
        this.age = new MeasuredAge(storage.log(), primary, rule.ageMs(), storage.note("expiry-" + rule.ageMs()), clock);
        this.primary = primary;
        this.requests = requests;
        this.clock = clock;
    }

    public void run() {
        age.observe();
        if (!checkedIn.equals(primary.currentEpoch())) {
            checkedIn = primary.currentEpoch();
            checked = 0;
        }
        long before = age.expiredBefore();
        if (!primary.isEstablished() || before <= checked || clock.nowMs() < dueMs) {
            return;
        }
        try {
            // After an erasure, the next run checks again. So an erasure that was not committed is repeated.
            if (requests.expire(new Erasure(rule.streams(), before), checked, "expired after " + rule.age())
                    .isPresent()) {
                dueMs = clock.nowMs() + Math.min(MAX_STEP_MS, rule.ageMs() / STEPS);
            } else {
                checked = before;
            }
            hasWarned = false;
        } catch (ReplicatedLogException e) {
            LOG.log(
                    hasWarned ? Level.FINE : Level.WARNING,
                    "Expired entries of " + rule.streams() + " are not erased yet; retrying: " + e.getMessage());
            hasWarned = true;
        }
    }
}
