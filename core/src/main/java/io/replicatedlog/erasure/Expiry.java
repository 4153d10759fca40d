package io.replicatedlog.erasure;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.policy.StreamRules.Expire;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.RulesMark;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Appends an erasure whenever messages of some streams have reached their {@linkplain MeasuredAges measured age}, also if only an archive
 * still has them.
 *
 * <p>Not thread-safe: run regularly, by one thread at a time, on primaries and secondaries.
 */
public final class Expiry {

    private static final Logger LOG = Logger.getLogger(Expiry.class.getName());

    /** Two erasures of a selection are a hundredth of the age apart, but at most this long. */
    private static final long MAX_STEP_MS = 3_600_000;

    private final RulesWriter writer;
    private final Log log;
    private final PrimaryLog primary;
    private final ErasureRequests requests;
    private final Clock clock;
    private final UnexpiredMessages unexpired;
    private final MeasuredAges ages;

    /** By selection, the time of its next erasure. */
    private final Map<String, Long> dueMs = new HashMap<>();

    private boolean hasWarned;

    public Expiry(
            RulesWriter writer,
            Storage storage,
            ShownRecords shown,
            ErasureRequests requests,
            MeasuredAges ages,
            Clock clock) {
        this.writer = writer;
        this.log = storage.log();
        this.primary = writer.intake().primary();
        this.requests = requests;
        this.clock = clock;
        this.unexpired = new UnexpiredMessages(shown, storage.note("expiry-messages"), clock);
        this.ages = ages;
    }

    public void run() {
        try {
            Optional<Seen> seen = primary.isEstablished() ? Optional.of(writer.see()) : Optional.empty();
            StreamRules rules =
                    seen.map(Seen::newest).orElseGet(writer.rules()::newest).streams();
            primary.logId().ifPresent(logId -> {
                unexpired.follow(logId, rules);
                List<String> selections = unexpired.selections();
                dueMs.keySet().retainAll(Set.copyOf(selections));
                selections.forEach(selection -> expire(selection, rules, seen.map(Seen::mark)));
            });
            hasWarned = false;
        } catch (ReplicatedLogException e) {
            LOG.log(
                    hasWarned ? Level.FINE : Level.WARNING,
                    "Expired entries are not erased yet; retrying: " + e.getMessage());
            hasWarned = true;
        }
    }

    /**
     * The messages are forgotten only once their erasure is committed. So an erasure that is lost is repeated.
     *
     * @param mark empty on a secondary
     */
    private void expire(String selection, StreamRules rules, Optional<RulesMark> mark) {
        Expire rule = rules.ruleOf(selection).orElseThrow();
        Erasure erasure = new Erasure(selection, ages.olderThan(rule.age().ms()));
        unexpired.joinBelow(selection, erasure.before());
        long first = unexpired.first(selection);
        if (mark.isEmpty()
                || first >= erasure.before()
                || clock.nowMs() < dueMs.getOrDefault(selection, Long.MIN_VALUE)) {
            return;
        }
        // Nobody can look into a trimmed span, so it waits until one erasure is likely to cover it.
        long spanMs = rule.age().ms() / UnexpiredMessages.SPANS;
        boolean isTrimmed = first < log.start();
        boolean isOverdue = first < ages.olderThan(rule.age().ms() + spanMs);
        boolean isAppended =
                requests.expire(erasure, first, isTrimmed && isOverdue, "expired after " + rule.age(), mark.get());
        if (isAppended || isTrimmed) {
            dueMs.put(selection, clock.nowMs() + Math.min(MAX_STEP_MS, spanMs));
        } else {
            unexpired.forget(erasure);
        }
    }
}
