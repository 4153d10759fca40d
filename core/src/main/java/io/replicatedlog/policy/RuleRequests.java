package io.replicatedlog.policy;

import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleBook.Standing;
import io.replicatedlog.rulebook.RuleChange;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.syntax.Age;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Checks and appends operators' changes of the rules, at the primary. A change that lifts a protection or deletes more is appended as a
 * waiting one, which {@link RuleUpkeep} applies later. Each method may wait for the disk, and throws a {@link RequestRefusedException} if
 * the change is not allowed.
 *
 * <p>Thread-safe. The monitor only spares simultaneous requests a conflict.
 */
public final class RuleRequests {

    /** With the limit of a reason, this keeps a copy of the rules below the size of the largest message. */
    static final int MAX_RULES = 20_000;

    /** Only holds may use these, so that no flood of other rules prevents one. */
    private static final int SPARE_RULES = 1_000;

    private static final Logger LOG = Logger.getLogger(RuleRequests.class.getName());

    private final RulesWriter writer;
    private final MemberRules members;
    private final Age wait;

    /** @param rules at least one */
    public record Wanted(boolean isRemoval, List<Rule> rules, String reason) {}

    /** What becomes of a change. */
    public enum Outcome {
        APPLIED,
        WAITING,
        UNCHANGED
    }

    /**
     * @param offset of the change's entry; empty if it has none, or none yet
     * @param cancelled the waiting changes that it ends
     * @param next the rules once it has taken effect
     */
    public record Result(Outcome outcome, OptionalLong offset, List<Long> cancelled, Policy next) {

        /** The rules once the other waiting changes have taken effect too. */
        public Policy last() {
            return afterWaits(next);
        }
    }

    /** @param entry empty if the log has all that is wanted */
    private record Plan(Result result, Optional<RulesEntry> entry) {}

    public RuleRequests(RulesWriter writer, MemberRules members, Age wait) {
        this.writer = writer;
        this.members = members;
        this.wait = wait;
    }

    /** The rules with every change that was acknowledged. */
    public Policy committed() {
        return writer.see().committed();
    }

    /** Checks a change, and appends nothing. */
    public Result preview(Wanted wanted) {
        return plan(writer.see(), wanted).result();
    }

    /**
     * A repeated request appends nothing more.
     *
     * @param author the name of the operator's token; empty for none
     * @return completes once the change is committed
     */
    public synchronized CompletionStage<Result> change(Wanted wanted, String author) {
        Seen seen = writer.see();
        Plan plan = plan(seen, wanted);
        Result result = plan.result();
        return plan.entry()
                .map(entry -> append(seen, entry, author)
                        .thenApply(offset -> new Result(
                                result.outcome(), OptionalLong.of(offset), result.cancelled(), result.next())))
                .orElseGet(() -> whenCommitted(seen).thenApply(_ -> result));
    }

    /** @return completes with the offsets of all changes that are cancelled */
    public synchronized CompletionStage<List<Long>> cancel(long offset, String reason, String author) {
        Seen seen = writer.see();
        List<Long> cancelled = new WaitingChanges(seen.newest().book()).cancelledWith(offset);
        if (cancelled.isEmpty()) {
            throw refusal("No change from offset " + offset + " is waiting; it may have been applied or cancelled");
        }
        return append(seen, new RulesEntry.Cancel(cancelled, reason), author).thenApply(_ -> cancelled);
    }

    private CompletionStage<?> whenCommitted(Seen seen) {
        return seen.isCommitted()
                ? CompletableFuture.completedStage(null)
                : writer.intake()
                        .confirmations()
                        .ofEntries(Optional.of(seen.mark().epoch()), Long.MAX_VALUE);
    }

    private CompletionStage<Long> append(Seen seen, RulesEntry entry, String author) {
        return writer.append(seen, entry, author).thenApply(offset -> {
            boolean waits =
                    entry instanceof RulesEntry.Change made && made.change().waits();
            LOG.log(
                    waits ? Level.WARNING : Level.INFO,
                    () -> "The entry at offset " + offset + (author.isEmpty() ? "" : " by " + LogText.of(author))
                            + (waits
                                    ? " changes the rules in " + wait + ", unless you cancel it: "
                                    : " changes the rules: ")
                            + LogText.of(entry.message()));
            return offset;
        });
    }

    private Plan plan(Seen seen, Wanted wanted) {
        Policy now = seen.newest();
        RuleBook book = now.book();
        members.obstacleToAny(book).ifPresent(why -> {
            throw refusal("The rules cannot change, because " + why);
        });
        requireDistinct(wanted.rules());
        List<Rule> rules = wanted.isRemoval()
                ? wanted.rules().stream().map(rule -> toRemove(rule, now)).toList()
                : wanted.rules().stream().filter(rule -> isNew(rule, now)).toList();
        boolean isSetting = !wanted.isRemoval() && rules.stream().allMatch(now::isSetting);
        RuleChange atOnce = new RuleChange(wanted.isRemoval(), rules, false, isSetting, wanted.reason());
        List<Long> superseded = new WaitingChanges(book).supersededBy(wanted.rules());
        Policy next = now.with(book.after(seen.mark().end(), new RulesEntry.Change(atOnce, superseded)));

        Optional<Logged> same = book.waiting().stream()
                .filter(logged -> logged.change().isRemoval() == wanted.isRemoval()
                        && Set.copyOf(logged.change().rules()).equals(Set.copyOf(rules)))
                .findAny();
        if (same.isPresent()) {
            return new Plan(
                    new Result(Outcome.WAITING, OptionalLong.of(same.get().offset()), List.of(), next),
                    Optional.empty());
        }
        if (rules.isEmpty()) {
            return new Plan(
                    new Result(Outcome.UNCHANGED, OptionalLong.empty(), superseded, next),
                    Optional.<RulesEntry>of(new RulesEntry.Cancel(superseded, wanted.reason()))
                            .filter(_ -> !superseded.isEmpty()));
        }
        requireConsistent(atOnce, now, next);
        boolean waits =
                weakens(atOnce, now.with(book.after(seen.mark().end(), new RulesEntry.Cancel(superseded, ""))), next)
                        && (wait.ms() > 0 || members.obstacleToLifting(atOnce).isPresent());
        if (waits && rules.size() > 1 && now.deletesMoreThan(next)) {
            throw refusal(
                    "Some of these rules delete less, but would have to wait with the others; send them separately");
        }
        return new Plan(
                new Result(waits ? Outcome.WAITING : Outcome.APPLIED, OptionalLong.empty(), superseded, next),
                Optional.of(new RulesEntry.Change(
                        new RuleChange(wanted.isRemoval(), rules, waits, isSetting, wanted.reason()), superseded)));
    }

    /** A protection in the same change as a lift would have to wait with it. */
    private static void requireDistinct(List<Rule> rules) {
        Set<Rule.Key> keys = new HashSet<>();
        for (Rule rule : rules) {
            if (rule.kind() != rules.getFirst().kind()) {
                throw refusal("One change has rules of one kind, but this one has "
                        + rules.getFirst().kind() + " and " + rule.kind());
            }
            if (!keys.add(rule.key())) {
                throw refusal("The change has more than one rule " + Rule.of(rule.kind(), rule.subject()));
            }
        }
    }

    private static Rule toRemove(Rule wanted, Policy now) {
        Optional<Rule> logged = now.book().find(wanted.key()).map(Standing::rule);
        logged.or(() -> now.settingAround(wanted).filter(rule -> rule.key().equals(wanted.key())))
                .filter(now::isSetting)
                .ifPresent(setting -> {
                    throw refusal("No token can lift " + setting.asSetting() + ". Remove it from every node first");
                });
        return logged.filter(rule -> wanted.limit().isEmpty() || rule.isSame(wanted))
                .orElseThrow(() -> refusal("The log has no rule " + wanted
                        + new WaitingChanges(now.book())
                                .naming(wanted.key())
                                .map(offset -> " yet; to stop the waiting change " + offset + ", cancel it")
                                .orElse("")));
    }

    /** A recorded setting that this node lacks deletes nothing, so the same rule from a token is a change. */
    private static boolean isNew(Rule rule, Policy now) {
        return now.book()
                .find(rule.key())
                .filter(logged -> logged.rule().isSame(rule)
                        && (!rule.kind().deletes() || !logged.isSetting() || now.isSetting(rule)))
                .isEmpty();
    }

    private static void requireConsistent(RuleChange change, Policy now, Policy next) {
        if (!change.isRemoval()) {
            change.rules().forEach(rule -> requireEffective(rule, now));
            int most = MAX_RULES + (change.rules().getFirst().kind() == Kind.HOLD ? SPARE_RULES : 0);
            if (next.book().size() > Math.max(most, now.book().size())) {
                throw refusal("The log can have " + MAX_RULES + " rules, with those of waiting changes. Remove some, or"
                        + " use the settings and the file of revoked tokens");
            }
        }
        Kind kind = change.rules().getFirst().kind();
        boolean addsRetention = !change.isRemoval() && (kind == Kind.RETENTION || kind == Kind.RETENTION_BYTES);
        if (next.suspendsRetention() && (addsRetention || !now.suspendsRetention())) {
            throw refusal("Retention also deletes protected entries, so a log with both needs the rule keep,"
                    + " with the age from which they may go. A hold needs none");
        }
    }

    private static void requireEffective(Rule rule, Policy now) {
        Optional<Rule> setting = now.settingAround(rule);
        setting.filter(longer -> longer.amount() > rule.amount())
                .or(() -> rule.kind() == Kind.EXPIRE && setting.isEmpty()
                        ? now.streams().floorAround(rule.streams())
                        : Optional.empty())
                .ifPresent(floor -> {
                    throw refusal(
                            "The rule " + rule + " contradicts " + floor.asSetting() + ", which no token can lift");
                });
        now.keep().filter(rule::contradicts).ifPresent(keep -> {
            throw refusal("The rule " + rule + " contradicts " + now.describe(keep));
        });
    }

    /**
     * A change must also be harmless once those that wait now are applied, or it could ride on the last minute of their wait.
     *
     * @param now without the waiting changes that this one supersedes, which would make any change look harmless
     */
    private static boolean weakens(RuleChange change, Policy now, Policy next) {
        boolean lifts = change.rules().stream()
                .anyMatch(rule -> now.book()
                        .find(rule.key())
                        .filter(logged -> logged.isSetting() || !rule.kind().deletes())
                        .filter(logged -> change.isRemoval()
                                || rule.amount() < logged.rule().amount())
                        .isPresent());
        Kind kind = change.rules().getFirst().kind();
        return lifts
                || (kind.deletes() || kind == Kind.KEEP)
                        && (next.deletesMoreThan(now) || afterWaits(next).deletesMoreThan(afterWaits(now)));
    }

    private static Policy afterWaits(Policy policy) {
        return policy.with(policy.book().afterWaits());
    }

    private static RequestRefusedException refusal(String why) {
        return new RequestRefusedException(Reason.CANNOT_CHANGE_RULES, why + ". Nothing was changed");
    }
}
