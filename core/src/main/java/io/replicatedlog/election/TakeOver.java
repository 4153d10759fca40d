package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.secondary.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Makes the log of a candidate identical to the more up-to-date log of another member. Each page is a task of its own.
 * The copy may be interrupted at any point, and started again.
 *
 * <p>No entry is truncated before its replacement has arrived: otherwise, a source that has lost its log would destroy
 * this one as well.
 *
 * <p>Not thread-safe: the steps run one after the other.
 */
final class TakeOver {

    private final long epoch;
    private final Log log;
    private final Replica replica;
    private final Source source;
    private final LogPosition position;
    private final CallSize size;
    private final Executor executor;
    private final BooleanSupplier isWanted;
    private final LongConsumer progress;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    /** The next offset to fetch. Below it, the logs may be identical. */
    private long from;

    /**
     * The epoch of the entry before {@link #from}, if the source's log starts there and this log lacks that entry; else
     * negative.
     */
    private long epochBeforeStart = -1;

    /** The log of another node. */
    @FunctionalInterface
    interface Source {

        /** As {@link io.replicatedlog.protocol.Peer#records}. */
        CompletionStage<Records> read(long from, long previousEpoch, int maxBytes);
    }

    /**
     * @param epoch in which this node is a candidate
     * @param log only read here
     * @param replica writes to the log
     * @param position the position of the source's log
     * @param size of a page: halved after a time-out, because a slow link needs small pages each time
     * @param isWanted checked before each page; {@code false} ends the copy
     * @param progress receives the number of missing entries before each page
     */
    TakeOver(
            long epoch,
            Log log,
            Replica replica,
            Source source,
            LogPosition position,
            CallSize size,
            Executor executor,
            BooleanSupplier isWanted,
            LongConsumer progress) {
        this.epoch = epoch;
        this.log = log;
        this.replica = replica;
        this.source = source;
        this.position = position;
        this.size = size;
        this.executor = executor;
        this.isWanted = isWanted;
        this.progress = progress;
        this.from = Math.min(log.end(), position.end());
    }

    /**
     * Truncates entries that the source does not have, fetches the missing ones, and makes them durable. Starts on the
     * calling thread.
     *
     * @return {@code true} once the logs are identical; {@code false} if the copy is no longer wanted. Fails with an
     *     {@link IllegalStateException} if the source has fewer entries than it reported, or another candidate was
     *     faster
     */
    CompletionStage<Boolean> run() {
        step();
        return done;
    }

    private void step() {
        try {
            if (!isWanted.getAsBoolean()) {
                done.complete(false);
            } else if (from < log.start()) {
                throw new IllegalStateException("the logs differ below offset " + log.start()
                        + ", the start of this node's log; entries below it were committed");
            } else if (from >= position.end() && epochBefore() == position.lastEpoch()) {
                startWhereTheSourceStarts();
                replica.truncate(epoch, from);
                log.force();
                done.complete(true);
            } else {
                progress.accept(position.end() - from);
                Failure.staged(() -> source.read(from, epochBefore(), size.bytes()))
                        .whenComplete(checked(this::fetched));
            }
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            done.completeExceptionally(e);
        }
    }

    private void fetched(Records records, Throwable failure) {
        try {
            if (failure != null) {
                failed(Failure.unwrap(failure));
            } else if (isWanted.getAsBoolean()) {
                append(records);
            }
            executor.execute(this::step);
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            done.completeExceptionally(e);
        }
    }

    /** After its vote, the source changes its log only if it has voted in a higher epoch. */
    private void append(Records records) {
        if (records.isEmpty() || records.end() > position.end()) {
            throw new IllegalStateException("the source had " + position.end() + " entries, and now has "
                    + (records.isEmpty() ? "none from offset " + from + " on" : "at least " + records.end()));
        }
        startWhereTheSourceStarts();
        from = replica.adopt(epoch, records);
        size.succeeded();
    }

    private long epochBefore() {
        return epochBeforeStart >= 0 ? epochBeforeStart : log.epochBefore(from);
    }

    private void startWhereTheSourceStarts() {
        if (epochBeforeStart >= 0) {
            replica.resetTo(epoch, from, epochBeforeStart);
            epochBeforeStart = -1;
        }
    }

    private void failed(Throwable failure) {
        if (failure instanceof MismatchException differs) {
            if (differs.end() > from) {
                from = differs.end();
                epochBeforeStart = differs.epoch();
                return;
            }
            if (from == 0 || epochBeforeStart >= 0) {
                throw new IllegalStateException("the source rejects offset 0", differs);
            }
            from = log.stepBack(Math.min(differs.end(), from - 1), differs.epoch());
        } else if (Failure.isTimeout(failure) && size.bytes() > CallSize.MIN_BYTES) {
            size.tooMuch();
        } else {
            throw new NotTakenOverException(Failure.describe(failure), failure);
        }
    }
}
