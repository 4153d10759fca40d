package io.replicatedlog.retention;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.policy.RulesWriter.Cleared;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Trims the primary's log to the size and age of its rules: removes the oldest entries while the log is too large or they have reached
 * their {@linkplain MeasuredAges measured age}. Only committed entries are trimmed, none that a backup holds, and none that the
 * {@link TrimGuards} keep.
 *
 * <p>Thread-safe; runs do not overlap. Run it regularly, on primaries and secondaries.
 */
public final class Retention {

    private static final Logger LOG = Logger.getLogger(Retention.class.getName());

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** The limit of one run, so that the first trim of a long log does not block other work for long. */
    private static final int MAX_PAGES = 1_000;

    private final Log log;
    private final PrimaryLog primary;
    private final Rules rules;
    private final TrimGuards guards;
    private final Executor disk;

    /** Set during a run. Guards the fields below. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** True once the warning is logged that a rule keeps more than retention allows. */
    private boolean isExcessReported;

    /** The class of the last run's failure; empty after a success. */
    private Optional<Class<?>> failure = Optional.empty();

    /**
     * The retention limits; each may be empty.
     *
     * @param bytes of all records
     * @param ms since the append of an entry
     */
    public record Limits(OptionalLong bytes, OptionalLong ms) {

        public static Limits of(Policy policy) {
            return new Limits(policy.retention(Kind.RETENTION_BYTES), policy.retention(Kind.RETENTION));
        }
    }

    /**
     * The rules at the primary.
     *
     * @param confirm fails unless a majority confirms that this node has no successor, which might have committed a hold
     * @param clear as {@link RulesWriter#clearBefore}
     */
    public record Rules(
            Supplier<Seen> see,
            Supplier<CompletionStage<Void>> confirm,
            BiFunction<Seen, Long, CompletionStage<Cleared>> clear) {}

    public Retention(PrimaryLog primary, Rules rules, TrimGuards guards, Executor disk) {
        this.log = guards.log();
        this.primary = primary;
        this.rules = rules;
        this.guards = guards;
        this.disk = disk;
    }

    /**
     * Trims entries beyond the limits if this node is the primary. A failure is logged once, and the next run tries
     * again.
     */
    public void run() {
        if (primary.isEstablished() && isBusy.compareAndSet(false, true)) {
            Failure.staged(this::trim).whenComplete(checked((_, cause) -> {
                if (cause == null) {
                    failure = Optional.empty();
                } else {
                    report(Failure.unwrap(cause));
                }
                isBusy.set(false);
            }));
        }
    }

    /**
     * The number of the present entries that retention would delete under other rules. May wait for the disk.
     *
     * @param laterMs the time until these rules apply
     */
    public long preview(Policy policy, long laterMs) {
        return Math.max(
                0, guards.allowed(policy, wanted(policy, laterMs), laterMs).before() - log.start());
    }

    private CompletionStage<Void> trim() {
        Seen seen = rules.see().get();
        long before = seen.both().mapToLong(this::allowed).min().orElseThrow();
        long start = log.start();
        // In an idle log, each copy of the rules would age and cause the next one.
        if (before <= start || before == start + 1 && seen.newest().book().neededFrom() == start) {
            return CompletableFuture.completedStage(null);
        }
        return rules.confirm()
                .get()
                .thenComposeAsync(_ -> rules.clear().apply(seen, before), disk)
                .thenAcceptAsync(
                        cleared -> log.holds().trim(cleared.before(), allowed -> {
                            primary.trim(allowed, cleared.mark());
                            LOG.fine(() -> "Retention trimmed the log; it now starts at offset " + allowed);
                        }),
                        disk);
    }

    private long wanted(Policy policy, long laterMs) {
        Limits limits = Limits.of(policy);
        long excess = limits.bytes().isPresent()
                ? endOfExcess(log.sizeInBytes() - limits.bytes().getAsLong())
                : 0;
        long expired =
                limits.ms().isPresent() ? guards.ages().olderThan(limits.ms().getAsLong(), laterMs) : 0;
        return Math.max(excess, Math.min(expired, primary.committed()));
    }

    private long allowed(Policy policy) {
        long wanted = wanted(policy, 0);
        TrimGuards.Allowed allowed = guards.allowed(policy, wanted, 0);
        Optional<TrimGuards.Held> held = allowed.held();
        boolean isKept = held.isPresent()
                || allowed.old() < wanted && Limits.of(policy).bytes().isPresent();
        if (isKept && !isExcessReported) {
            isExcessReported = true;
            LOG.warning("The log exceeds its retention, because "
                    + held.map(hold -> "the rule hold " + hold.streams())
                            .orElseGet(() -> policy.describe(policy.keep().orElseThrow()))
                    + " keeps its entries");
        }
        return allowed.before();
    }

    private void report(Throwable e) {
        boolean isEpochOver = e instanceof RequestRefusedException refused && refused.reason() == Reason.READ_ONLY;
        if (isEpochOver || e instanceof TrimmedException) {
            LOG.log(FINE, "Retention skipped: the epoch or the rules have changed, or another trim came first", e);
            return;
        }
        boolean isNew = !failure.equals(Optional.of(e.getClass()));
        failure = Optional.of(e.getClass());
        LOG.log(isNew ? WARNING : FINE, "Retention cannot trim the log; retrying: " + e.getMessage());
    }

    /** The end of the oldest entries that together have at most this number of bytes, so at least the limit is kept. */
    private long endOfExcess(long bytes) {
        long excess = bytes;
        long committed = primary.committed();
        long offset = log.start();
        for (int page = 0; page < MAX_PAGES && excess > 0 && offset < committed; page++) {
            Records records = log.read(offset, (int) Math.min(PAGE_ENTRIES, committed - offset), PAGE_BYTES);
            for (; offset < records.end(); offset++) {
                int size = records.encodedAt(offset).length;
                if (size > excess) {
                    return offset;
                }
                excess -= size;
            }
        }
        return offset;
    }
}
