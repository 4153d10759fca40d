package io.replicatedlog.sites;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An operator's commands for this node's site. Each may be interrupted, and repeating it finishes it.
 *
 * <p>A result fails with a {@link RequestRefusedException} if nothing was changed, and otherwise with an {@link InDoubtException}.
 * Thread-safe.
 */
public final class SiteCommands {

    /** A command waits for so many periods, and looks so many times in each. */
    private static final int PERIODS_OF_PATIENCE = 20;

    private static final int LOOKS_PER_PERIOD = 20;

    private final SiteParts parts;
    private final Contacts contacts;
    private final SiteChanges changes;
    private final Site site;

    /**
     * The result of a command.
     *
     * @param isChanged false if there was nothing to do, or in a dry run
     * @param fork the log's last one; in a dry run, the one that a takeover would make
     * @param nodes of this site that have answered
     * @param silent the other nodes of this site
     */
    public record Outcome(
            boolean isChanged, UUID logId, Optional<Fork> fork, List<SiteReport> nodes, List<Member> silent) {}

    /** @param lastMs the timestamp of the entry before the offset; empty if that is gone */
    public record Fork(UUID parent, long offset, OptionalLong lastMs) {}

    SiteCommands(SiteParts parts, Contacts contacts, SiteChanges changes, Site site) {
        this.parts = parts;
        this.contacts = contacts;
        this.changes = changes;
        this.site = site;
    }

    /** Makes this standby site the active one, with every entry. */
    public CompletionStage<Outcome> switchHere(String writer) {
        return survey().thenCompose(survey -> {
            Copy own = copyOf(survey);
            if (survey.self().isMember()) {
                return awaitActive(false, survey);
            }
            SiteReport primary = primaryElsewhere(survey, own)
                    .filter(report -> report.isOf(own.logId()))
                    .orElseThrow(() -> refused("No primary of log " + own.logId()
                            + " answers at the other site. Start that site; if it is lost, take over"));
            List<Member> ready = survey.ofOwnSite().stream()
                    .filter(report -> report.isOf(own.logId()) && report.isAtLeast(Grade.CAUGHT_UP))
                    .filter(report -> report.problem().isEmpty() && site.isUpToDate(report.lagMs()))
                    .map(SiteReport::sender)
                    .toList();
            if (ready.size() < survey.majority()) {
                throw refused("A switch needs " + survey.majority()
                        + " healthy standby nodes that have caught up, but has " + ready);
            }
            Members next = primary.copy().orElseThrow().members().succeededBy(survey.ids());
            return order(primary.sender(), new SiteCall.HandOver(own.logId(), next, writer))
                    .thenCompose(_ -> awaitActive(true, survey));
        });
    }

    /**
     * Continues the longest copy of this site as a new log.
     *
     * @param isForced also while the other site answers, or with a copy that has never caught up
     */
    public CompletionStage<Outcome> takeOver(boolean isForced, boolean isDryRun) {
        return survey().thenCompose(survey -> {
            Copy newest = survey.newest().orElseThrow(() -> refused("No node of this site has a copy of the log"));
            if (survey.ofOwnSite().size() < survey.majority()) {
                throw refused(
                        "A takeover needs " + survey.majority() + " nodes of this site. Start " + survey.silent());
            }
            Optional<SiteReport> elected = survey.elected(newest);
            if (elected.isPresent()) {
                return isDryRun
                        ? outcome(false, survey)
                        : spread(elected.get(), survey).thenCompose(_ -> awaitActive(false, survey));
            }
            SiteReport longest = survey.longest(newest);
            Copy copy = longest.copy().orElseThrow();
            if (!isForced && !isDryRun) {
                requireNeeded(survey, newest, copy);
            }
            if (isDryRun) {
                Fork fork = new Fork(
                        copy.logId(),
                        copy.committed(),
                        copy.lastMs() == 0 ? OptionalLong.empty() : OptionalLong.of(copy.lastMs()));
                return CompletableFuture.completedStage(
                        new Outcome(false, copy.logId(), Optional.of(fork), survey.ofOwnSite(), survey.silent()));
            }
            return order(longest.sender(), new SiteCall.Fork(copy.logId(), survey.successors()))
                    .thenCompose(answer -> spread(
                            answer.filter(forked -> forked.isMember() && !forked.isOf(copy.logId()))
                                    .orElseThrow(() ->
                                            InDoubtException.ofSite(longest.sender() + " has not confirmed the fork")),
                            survey))
                    .thenCompose(_ -> awaitActive(true, survey));
        });
    }

    private static void requireNeeded(SiteSurvey survey, Copy newest, Copy longest) {
        List<Member> active =
                survey.activeElsewhere(newest).stream().map(SiteReport::sender).toList();
        if (!active.isEmpty()) {
            throw refused("The active site still answers at " + active
                    + ". Switch instead, which loses nothing, or force the takeover");
        }
        if (!longest.isAtLeast(Grade.CAUGHT_UP)) {
            throw refused("The longest copy has never caught up. It ends at offset " + longest.committed()
                    + ", and may lack erasures and rules. Force the takeover to continue with it");
        }
    }

    /** Ends the appends at this site, until a takeover or a rejoin. */
    public CompletionStage<Outcome> fence() {
        return survey().thenCompose(survey -> {
            copyOf(survey);
            boolean isActive = survey.ofOwnSite().stream().anyMatch(SiteReport::isMember);
            return CompletableFuture.runAsync(
                            changes::fence, parts.environment().disk())
                    .thenCompose(_ -> awaitSite(isActive, report -> !report.isMember(), now -> {
                        if (now.ofOwnSite().size() < now.majority()) {
                            throw InDoubtException.ofSite(
                                    "These nodes do not answer, and may still accept appends: " + now.silent());
                        }
                    }));
        });
    }

    /** Makes this site the standby of the active one. Each node saves its entries beyond the fork. */
    public CompletionStage<Outcome> rejoin() {
        return survey().thenCompose(survey -> {
            Copy own = copyOf(survey);
            SiteReport primary = primaryElsewhere(survey, own)
                    .orElseThrow(
                            () -> refused("No primary of this log, or of a fork of it, answers at the other site"));
            if (survey.self().isMember() && own.members().hasHadPrimary()) {
                throw refused("This site is active too. To give up its entries beyond the fork, fence it first");
            }
            UUID logId = primary.copy().orElseThrow().logId();
            boolean isNeeded = survey.ofOwnSite().stream().anyMatch(report -> !report.isOf(logId));
            return spread(primary, survey).thenCompose(_ -> awaitSite(isNeeded, report -> report.isOf(logId), _ -> {}));
        });
    }

    private static Optional<SiteReport> primaryElsewhere(SiteSurvey survey, Copy own) {
        return survey.activeElsewhere(own).stream()
                .filter(report -> report.isAtLeast(Grade.PRIMARY))
                .findFirst();
    }

    private static Copy copyOf(SiteSurvey survey) {
        return survey.self()
                .copy()
                .orElseThrow(() -> refused("This node has no log yet; ask another node of its site"));
    }

    private static RequestRefusedException refused(String why) {
        return new RequestRefusedException(
                RequestRefusedException.Reason.CANNOT_CHANGE_SITE, why + ". Nothing was changed");
    }

    /** Completes once this node has acted on the answers. */
    private CompletionStage<SiteSurvey> survey() {
        if (contacts.otherSite().isEmpty() && !parts.isStandby()) {
            return CompletableFuture.failedStage(refused("This node has no replicatedlog.other-site"));
        }
        return contacts.survey()
                .thenApplyAsync(
                        answers -> {
                            answers.forEach(site::hear);
                            SiteReport self = site.report();
                            return new SiteSurvey(
                                    parts.sites(),
                                    self,
                                    Stream.concat(Stream.of(self), answers.stream())
                                            .toList(),
                                    node -> contacts.of(node).report());
                        },
                        parts.environment().disk());
    }

    /** Completes with the node's report; empty if it is unknown whether the node has carried the order out. */
    private CompletionStage<Optional<SiteReport>> order(Member node, SiteCall.Order order) {
        CompletionStage<SiteReport> answer =
                node.equals(parts.self()) ? site.carryOut(order) : contacts.call(node, Optional.of(order));
        return answer.handle((report, failure) -> {
            if (failure != null && Failure.unwrap(failure) instanceof ReplicationRefusedException refusal) {
                throw refused(refusal.getMessage());
            }
            return Optional.ofNullable(report);
        });
    }

    /** Orders the nodes of this site to follow a node's log. */
    private CompletionStage<Void> spread(SiteReport active, SiteSurvey survey) {
        return CompletableFuture.allOf(survey.ofOwnSite().stream()
                .flatMap(node -> node.copy().filter(its -> !active.isOf(its.logId())).stream()
                        .map(its -> order(node.sender(), new SiteCall.Rejoin(its.logId(), active))
                                .toCompletableFuture()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** A linearizable read proves that a majority of this site follows an established primary. */
    private CompletionStage<Outcome> awaitActive(boolean isChanged, SiteSurvey survey) {
        return repeat(() -> parts.reads().await(), deadlineMs()).thenCompose(_ -> outcome(isChanged, survey));
    }

    /** Waits until every node of this site that answers is in a state. */
    private CompletionStage<Outcome> awaitSite(
            boolean isChanged, Predicate<SiteReport> isDone, Consumer<SiteSurvey> check) {
        Supplier<CompletionStage<SiteSurvey>> look = () -> survey().thenApply(now -> {
            now.ofOwnSite().stream().filter(isDone.negate()).findFirst().ifPresent(late -> {
                throw new NotConfirmedException(late.sender() + " is not done"
                        + late.problem().map(why -> ": " + why).orElse(""));
            });
            return now;
        });
        return repeat(look, deadlineMs()).thenCompose(now -> {
            check.accept(now);
            return outcome(isChanged, now);
        });
    }

    private long deadlineMs() {
        return parts.nowMs() + PERIODS_OF_PATIENCE * parts.periodMs();
    }

    private <T> CompletionStage<T> repeat(Supplier<CompletionStage<T>> attempt, long deadlineMs) {
        return Failure.staged(attempt).exceptionallyCompose(failure -> {
            if (parts.nowMs() >= deadlineMs) {
                throw InDoubtException.ofSite(
                        Failure.describe(failure) + parts.leadership().whyNoPrimary());
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            parts.environment().scheduler().after(parts.periodMs() / LOOKS_PER_PERIOD, () -> pause.complete(null));
            return pause.thenCompose(_ -> repeat(attempt, deadlineMs));
        });
    }

    private CompletionStage<Outcome> outcome(boolean isChanged, SiteSurvey survey) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Identity own = parts.identity();
                    Optional<Fork> last = own.lineage().forks().stream()
                            .reduce((_, later) -> later)
                            .map(fork -> new Fork(fork.logId(), fork.offset(), timeBefore(fork.offset())));
                    return new Outcome(isChanged, own.logId().orElseThrow(), last, survey.ofOwnSite(), survey.silent());
                },
                parts.environment().disk());
    }

    private OptionalLong timeBefore(long offset) {
        try {
            Records last = offset == 0 ? Records.empty(0) : parts.log().read(offset - 1, 1, 1);
            return last.isEmpty() ? OptionalLong.empty() : OptionalLong.of(last.timestampAt(offset - 1));
        } catch (TrimmedException _) {
            return OptionalLong.empty();
        }
    }
}
