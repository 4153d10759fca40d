package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.time.Progress;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Starts and ends this node's epochs in its log and its identity, and turns each outcome into an event. All of this may wait for the disk.
 *
 * <p>Thread-safe: the locks of the {@code Replica} and the {@code PrimaryLog} decide between these writes and those of other nodes, and
 * reject a write that a higher epoch has overtaken.
 */
final class DiskWork {

    private static final Logger LOG = Logger.getLogger(Leadership.class.getName());

    private final ElectionSettings settings;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final EventLoop loop;
    private final Queue<Effect.OnDisk> due = new ConcurrentLinkedQueue<>();

    /** The size of a fetch, by source. Kept across elections, because a slow link needs small fetches each time. */
    private final Map<Member, CallSize> fetchSizes = new ConcurrentHashMap<>();

    DiskWork(ElectionSettings settings, Leadership.Parts parts, Leadership.Environment environment, EventLoop loop) {
        this.settings = settings;
        this.parts = parts;
        this.environment = environment;
        this.loop = loop;
    }

    void start(Effect.OnDisk work) {
        due.add(work);
        environment.executor().execute(this::runAll);
    }

    /** Does the work that no other thread has begun, and what follows from it. */
    void runAll() {
        for (Effect.OnDisk work = due.poll(); work != null; work = due.poll()) {
            switch (work) {
                case Effect.ReadPosition _ -> loop.submit(new Event.PositionRead(position()));
                case Effect.StoreOwnVote(long epoch, var voted) ->
                    attempt(epoch, () -> voteForItself(epoch))
                            .handle((_, failure) ->
                                    failure == null ? voted.complete(null) : voted.completeExceptionally(failure));
                case Effect.TakeOverLog(long epoch, var win) -> attempt(epoch, () -> takeOver(epoch, win));
                case Effect.StartEpoch(long epoch, var result) -> attempt(epoch, () -> startEpoch(epoch, result));
                case Effect.Resign(long epoch, String toWaiters, String why) -> resign(epoch + 1, toWaiters, why);
            }
        }
    }

    private Optional<LogPosition> position() {
        try {
            return Optional.of(parts.replica().position());
        } catch (StorageException _) {
            return Optional.empty();
        }
    }

    // --- as a candidate

    private CompletionStage<?> attempt(long epoch, Supplier<CompletionStage<Event>> write) {
        return Failure.staged(write).whenComplete(checked((event, failure) -> {
            if (failure != null) {
                LOG.log(FINE, failure, () -> "The election in epoch " + epoch + " failed");
            }
            loop.submit(failure == null ? event : new Event.ElectionFailed(epoch, Failure.describe(failure)));
        }));
    }

    /** The node may have waited for the replica while that stored a vote for a rival, which it must not outbid. */
    private CompletionStage<Event> voteForItself(long epoch) {
        boolean hasVoted = parts.replica().voteForItself(epoch, () -> {
            boolean isWanted = loop.standsIn(epoch);
            if (isWanted) {
                stepDownBelow(epoch, "This node starts an election in epoch " + epoch);
                loop.post(new Event.OwnVoteBegun(epoch));
            }
            return isWanted;
        });
        return completedFuture(
                hasVoted
                        ? new Event.OwnVoteStored(epoch, parts.replica().position())
                        : new Event.ElectionFailed(epoch, "a rival was quicker"));
    }

    private void requireStandsIn(long epoch) {
        if (!loop.standsIn(epoch)) {
            throw new IllegalStateException("The election in epoch " + epoch + " was given up");
        }
    }

    private CompletionStage<Event> takeOver(long epoch, VoteTally.Win win) {
        requireStandsIn(epoch);
        if (!win.isComplete()) {
            parts.identity().update(Identity::incomplete);
        }
        CompletionStage<?> copied =
                win.source().isPresent() ? copy(epoch, win.source().get(), win.position()) : completedFuture(null);
        return copied.thenApply(_ -> {
            requireStandsIn(epoch);
            parts.replica().truncateIncompleteAppend(epoch);
            return new Event.LogTakenOver(epoch);
        });
    }

    private CompletionStage<?> copy(long epoch, Member source, LogPosition position) {
        position.currentEpoch().ifPresent(followed -> storeSourceLog(followed, position.lineage()));
        LOG.info("Copying the log of " + source + ": it ends at offset " + position.end() + ", this node's log at "
                + parts.log().end());
        Progress progress = new Progress("entries", 0);
        return new TakeOver(
                        epoch,
                        parts.log(),
                        parts.replica(),
                        parts.peers().apply(source)::records,
                        position,
                        fetchSizes.computeIfAbsent(source, any -> new CallSize(settings.maxBatchBytes())),
                        environment.executor(),
                        () -> loop.standsIn(epoch),
                        missing -> {
                            if (progress.update(environment.clock().nowMs(), missing)) {
                                loop.post(new Event.TakeOverContinues(
                                        epoch, "copying the log of " + source + ": " + progress.describe()));
                            }
                        })
                .run()
                .exceptionally(failure -> {
                    throw new NotTakenOverException(
                            "copying the log of " + source + " failed: " + Failure.describe(failure), failure);
                });
    }

    /**
     * Stores the epoch whose entries replace this node's own. Otherwise, an interrupted copy would leave entries of an
     * unknown log, and this node would reject every primary; or other members would take its storage for an old copy,
     * because entries that it acknowledged in an earlier epoch are missing.
     */
    private void storeSourceLog(Epoch source, Lineage lineage) {
        parts.identity().update(before -> {
            boolean isKnown = before.currentEpoch()
                    .filter(own -> own.logId().equals(source.logId()) && own.number() >= source.number())
                    .isPresent();
            return isKnown
                    ? before
                    : before.following(source, Optional.empty(), Optional.empty(), Optional.empty())
                            .descending(lineage);
        });
    }

    private CompletionStage<Event> startEpoch(long epoch, ElectionResult result) {
        requireStandsIn(epoch);
        parts.permission().use();
        parts.replica().exclusively(() -> parts.replication().start(result));
        if (!loop.standsIn(epoch)) {
            resign(epoch + 1, "The epoch ended before it was established", "its epoch ended before it was established");
        }
        return completedFuture(new Event.EpochStarted(epoch));
    }

    // --- Fencing. It cannot wait for a step: the epoch ends on the calling thread, and the rules learn of it later.

    /** Ends this node's epoch as the primary, if it is lower than this one. */
    void stepDownBelow(long epoch, String why) {
        if (resign(epoch, why, why)) {
            LOG.warning("No longer primary: " + why + ". Waiting appends are answered with outcome-unknown");
        }
    }

    boolean resign(long belowEpoch, String toWaiters, String why) {
        Optional<Runnable> answers = parts.primaryLog().stepDownBelow(belowEpoch, toWaiters);
        answers.ifPresent(answer -> {
            environment.executor().execute(answer);
            steppedDown(why, 0);
        });
        return answers.isPresent();
    }

    /** @param higherEpoch as in {@link Event.SteppedDown} */
    void steppedDown(String why, long higherEpoch) {
        parts.readOnlyMode().enter(Cause.RECOVERY, "this node is no longer the primary: " + why);
        parts.replication().ended();
        loop.post(new Event.SteppedDown(higherEpoch));
    }
}
