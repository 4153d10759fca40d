package io.replicatedlog.sites;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;
import io.replicatedlog.time.WakeableTask;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Fetches committed records for a node that no primary calls: a standby node, or a member that still lacks the end of the last turn.
 *
 * <p>Thread-safe: one task at a time fetches and writes, and the replica checks before each write that it is still wanted.
 */
final class StandbyCopy {

    /** A fetch may have so many batches, because only one is under way and the other site may be far away. */
    static final int BATCHES_PER_FETCH = 8;

    private static final Logger LOG = Logger.getLogger(StandbyCopy.class.getName());

    private static final String DIVERGED =
            "this node has committed entries that the active site lacks, as after a rollback of its"
                    + " disks. To continue with them, take over here. To give them up, empty this node's data directory";

    private final SiteParts parts;
    private final Log log;
    private final Contacts contacts;
    private final Runnable copied;
    private final Lag lag = new Lag();
    private final CallSize size;
    private final WakeableTask task;

    /** The end of the last fetch, which may lie inside an append, and the epoch of the entry before it. */
    private long fetchedEnd;

    private long fetchedEpoch;

    /** Set from the start of a fetch until its result is in {@link #arrived}. */
    private boolean isFetching;

    private final AtomicReference<Runnable> arrived = new AtomicReference<>();

    private volatile long lastMs;
    private volatile Optional<String> problem = Optional.empty();

    /** @param copied runs after new entries are committed here; may wait for the disk */
    StandbyCopy(SiteParts parts, Contacts contacts, Runnable copied) {
        this.parts = parts;
        this.log = parts.log();
        this.contacts = contacts;
        this.copied = copied;
        this.size = new CallSize(BATCHES_PER_FETCH * parts.maxBatchBytes());
        this.task = new WakeableTask(parts.environment().disk(), this::work);
    }

    private boolean isWanted(Identity own) {
        return parts.sites().isStandby(own)
                || own.turn() > 0 && own.matched() == 0 && !parts.leadership().hasPrimary();
    }

    void wake() {
        if (isWanted(parts.identity())) {
            task.wake();
        }
    }

    /** The primary, whose reports give the lag; otherwise the node with the most entries. */
    Optional<Member> source() {
        Identity own = parts.identity();
        return own.logId()
                .filter(_ -> isWanted(own))
                .flatMap(logId -> contacts.working().entrySet().stream()
                        .filter(node -> node.getValue().isOf(logId))
                        .max(Map.Entry.comparingByValue(
                                Comparator.<SiteReport, Boolean>comparing(report -> leads(report, own))
                                        .thenComparingLong(SiteReport::committed)))
                        .map(Map.Entry::getKey));
    }

    private static boolean leads(SiteReport report, Identity own) {
        return report.copy()
                .filter(theirs -> own.isOf(theirs.logId())
                        && theirs.isAtLeast(Grade.PRIMARY)
                        && theirs.members().turn() >= own.turn())
                .isPresent();
    }

    void answered(Contacts.Answer answer) {
        Identity own = parts.identity();
        if (parts.sites().isStandby(own) && leads(answer.report(), own)) {
            Copy theirs = answer.report().copy().orElseThrow();
            if (theirs.committed() < answer.ownCommitted()) {
                problem = Optional.of(DIVERGED);
            } else {
                lag.add(new Lag.Goal(theirs.logId(), answer.askedMs(), theirs.start(), theirs.committed()));
            }
        }
    }

    private void work() {
        try {
            Runnable result = arrived.getAndSet(null);
            if (result != null) {
                isFetching = false;
                result.run();
            }
            Identity own = parts.identity();
            if (isWanted(own)) {
                UUID logId = own.logId().orElseThrow();
                if (!isFetching) {
                    source().ifPresent(source -> fetch(logId, source));
                }
                noteProgress(logId);
            }
        } catch (ReplicatedLogException | IllegalStateException e) {
            problem = Optional.of("cannot store entries: " + e.getMessage());
            LOG.log(Level.FINE, "The copy of the log is not up to date; retrying", e);
        }
    }

    /** A trim waits for the committed offset of its report, because a copy of the rules may lie between the two. */
    private void noteProgress(UUID logId) {
        long end = parts.committedEnd();
        if (end > log.start()) {
            Records last = log.read(end - 1, 1, 1);
            lastMs = last.isEmpty() ? 0 : last.timestampAt(end - 1);
        }
        Predicate<Identity> isStandbyOfLog =
                own -> own.isOf(logId) && parts.sites().isStandby(own);
        lag.advance(logId, end).ifPresent(goal -> {
            problem = Optional.empty();
            parts.storage()
                    .identity()
                    .update(own -> isStandbyOfLog.test(own) && log.end() >= end ? own.complete() : own);
            if (goal.start() > log.start()) {
                parts.storage().storeCommitted(); // or a crash would leave that copy of the rules uncommitted
                parts.replica().trim(isStandbyOfLog, goal.start());
            }
        });
    }

    private void fetch(UUID logId, Member source) {
        long committed = parts.committedEnd();
        long from = fetchedEnd > committed && log.epochAt(fetchedEnd - 1).equals(OptionalLong.of(fetchedEpoch))
                ? fetchedEnd
                : committed;
        if (contacts.of(source).report().map(SiteReport::committed).orElse(0L) <= from) {
            return;
        }
        long previousEpoch = log.epochBefore(from);
        isFetching = true;
        CompletableFuture.supplyAsync(
                        () -> parts.peers().apply(source).committed(logId, from, previousEpoch, size.bytes()),
                        parts.environment().calls())
                .thenCompose(Function.identity())
                .whenComplete((records, failure) -> {
                    Predicate<Identity> isStill = own -> own.isOf(logId) && isWanted(own);
                    arrived.set(() -> {
                        if (failure == null) {
                            write(isStill, source, previousEpoch, records);
                        } else {
                            failed(isStill, source, from, Failure.unwrap(failure));
                        }
                    });
                    task.wake();
                });
    }

    private void write(Predicate<Identity> isStill, Member source, long previousEpoch, Records records) {
        if (records.isEmpty()) {
            contacts.failed(source, new NotAcknowledgedException("it has fewer entries than it reported", false));
        } else if (parts.replica().copy(isStill, previousEpoch, records)) {
            fetchedEnd = records.end();
            fetchedEpoch = records.epochAt(fetchedEnd - 1);
            size.succeeded();
            log.force();
            problem = Optional.empty();
            parts.moved().run();
            copied.run();
        }
    }

    private void failed(Predicate<Identity> isStill, Member source, long from, Throwable failure) {
        if (failure instanceof MismatchException trimmed && trimmed.end() > from) {
            parts.replica().skipTo(isStill, trimmed.end(), trimmed.epoch(), this::stopServing);
            return;
        }
        if (failure instanceof MismatchException) {
            problem = Optional.of(DIVERGED);
        } else if (Failure.isTimeout(failure)) {
            size.tooMuch();
        }
        contacts.failed(source, failure);
    }

    /** The trimmed entries may have had erasures, and the rules are repeated further on. */
    private void stopServing() {
        lag.startOver(parts.nowMs());
        parts.storage().identity().update(own -> parts.sites().isStandby(own) ? own.incomplete() : own);
    }

    /** The timestamp of the last committed entry; 0 if it is unknown. */
    long lastMs() {
        return lastMs;
    }

    /** As {@link Lag#ms}. */
    OptionalLong measuredLagMs() {
        return parts.identity()
                .logId()
                .map(logId -> lag.ms(logId, parts.nowMs()))
                .orElse(OptionalLong.empty());
    }

    /** Until the lag is measured, it is at most the age of the last entry. */
    OptionalLong lagMs() {
        OptionalLong measured = measuredLagMs();
        long last = lastMs;
        return measured.isPresent() || last == 0
                ? measured
                : OptionalLong.of(Math.max(0, parts.environment().clock().wallClockMs() - last));
    }

    Optional<String> problem() {
        return problem;
    }
}
