package io.replicatedlog.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** The connection on which one machine calls another. Loses, repeats and delays requests and answers. */
final class Wire {

    /** The size of a message without records. */
    private static final int SMALL_BYTES = 20;

    /** The size of a packet in a {@link PacedCluster}. A small append fits into one, and 2 kB do not. */
    private static final int PACKET_BYTES = 100;

    private final Run run;
    private final Machine caller;
    private final Machine called;

    /** The end of the time in which all requests are lost. */
    private long requestsLostUntilMs;

    /** The end of the time in which all answers are lost. */
    private long answersLostUntilMs;

    private boolean losesLargeRequests;
    private boolean losesLargeAnswers;
    private boolean isBlocked;
    private boolean losesAnswers;
    private boolean isRefusing;

    /** What each message takes beyond the usual latency. */
    private long distanceMs;

    /** The number of times that the caller has aborted its calls. */
    private int aborts;

    /**
     * The bytes of the records in a call.
     *
     * @param arriving runs on the called machine for each part of a request that takes its time
     */
    record Sizes<T>(int request, ToIntFunction<T> answer, Runnable arriving) {

        Sizes(int request, ToIntFunction<T> answer) {
            this(request, answer, () -> {});
        }

        static <T> Sizes<T> small() {
            return new Sizes<>(0, any -> 0);
        }
    }

    Wire(Run run, Machine caller, Machine called) {
        this.run = run;
        this.caller = caller;
        this.called = called;
    }

    /** Loses all requests for some time, or all answers, or both. */
    void cut(long forMs, boolean requests, boolean answers) {
        if (run.isHealed()) {
            return;
        }
        long untilMs = run.time.nowMs() + forMs;
        requestsLostUntilMs = requests ? Math.max(requestsLostUntilMs, untilMs) : requestsLostUntilMs;
        answersLostUntilMs = answers ? Math.max(answersLostUntilMs, untilMs) : answersLostUntilMs;
        run.count(Fault.CUT);
    }

    /** Loses all requests until further notice, also after the last fault of the run. */
    void block(boolean isOn) {
        isBlocked = isOn;
    }

    /** Loses all answers from now on, also after the last fault of the run. */
    void loseAnswers() {
        losesAnswers = true;
    }

    /** Loses the requests that need a full packet, as a wrong MTU does, until {@link #mend}. */
    void loseLargeRequests() {
        losesLargeRequests = true;
    }

    void loseLargeAnswers() {
        losesLargeAnswers = true;
    }

    /** Ends the faults that last until further notice. */
    void mend() {
        isBlocked = false;
        isRefusing = false;
        losesAnswers = false;
        losesLargeRequests = false;
        losesLargeAnswers = false;
        distanceMs = 0;
    }

    /** Refuses all connections until further notice, as a firewall may. */
    void refuse() {
        isRefusing = true;
    }

    /** Makes each round trip this much longer, until further notice. */
    void delay(long roundTripMs) {
        distanceMs = roundTripMs / 2;
    }

    /** Ends the calls whose requests are still being sent. */
    void abort() {
        aborts++;
    }

    <T> CompletionStage<T> call(Supplier<CompletionStage<T>> effect, boolean needsDisk) {
        return call(effect, needsDisk, Sizes.small());
    }

    /**
     * Calls the other machine. The request may arrive late, twice or never. The first result completes the call, unless
     * the process of the caller has ended. As with the real client, no timeout ends the call while its request is being sent.
     *
     * @param effect runs on the other machine. Its stage completes with the answer
     * @param needsDisk whether the effect waits for the disk
     */
    <T> CompletionStage<T> call(Supplier<CompletionStage<T>> effect, boolean needsDisk, Sizes<T> sizes) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        int sender = caller.incarnation();
        if ((isRefusing || !called.isUp()) && run.time.nowMs() >= Math.max(requestsLostUntilMs, answersLostUntilMs)) {
            run.time.after(
                    latency(),
                    () -> caller.execute(sender, () -> fail(answer, new ConnectException("Connection refused"))));
            return answer;
        }
        long deadlineMs = run.time.nowMs() + run.pace.callTimeoutMs();
        int receiver = called.incarnation();
        int abortsBefore = aborts;
        boolean isTooLarge = losesLargeRequests && SMALL_BYTES + sizes.request() > PACKET_BYTES;
        BooleanSupplier isWanted = () -> {
            if (!isBlocked && !isTooLarge) {
                called.serve(receiver, sizes.arriving());
            }
            if (aborts != abortsBefore) {
                caller.execute(sender, () -> fail(answer, new SocketException("Socket closed")));
            }
            return aborts == abortsBefore && caller.incarnation() == sender;
        };
        caller.uplink.send(SMALL_BYTES + sizes.request(), isWanted, () -> {
            AtomicInteger arriving = new AtomicInteger();
            if (!isTooLarge) {
                deliver(() -> carryOut(effect, answer, sender, sizes, arriving), needsDisk, receiver);
            }
            failUnlessArriving(answer, sender, arriving, Math.max(0, deadlineMs - run.time.nowMs()));
        });
        return answer;
    }

    /** @param arriving counts the parts of fetched records that have come; each starts the timeout again */
    private void failUnlessArriving(CompletableFuture<?> answer, int sender, AtomicInteger arriving, long afterMs) {
        run.time.after(afterMs, () -> {
            if (answer.isDone()) {
                return;
            }
            if (arriving.getAndSet(0) > 0) {
                failUnlessArriving(answer, sender, arriving, run.pace.callTimeoutMs());
            } else {
                caller.execute(sender, () -> fail(answer, new SocketTimeoutException("no answer in time")));
            }
        });
    }

    private void deliver(Runnable request, boolean needsDisk, int receiver) {
        for (int copies = requests(); copies > 0; copies--) {
            run.time.after(latency(), () -> {
                if (needsDisk) {
                    called.executeOnDisk(receiver, () -> called.serve(receiver, request));
                } else {
                    called.serve(receiver, request);
                }
            });
        }
    }

    private static void fail(CompletableFuture<?> answer, IOException failure) {
        answer.completeExceptionally(new UncheckedIOException(failure));
    }

    private <T> void carryOut(
            Supplier<CompletionStage<T>> effect,
            CompletableFuture<T> answer,
            int sender,
            Sizes<T> sizes,
            AtomicInteger arriving) {
        CompletionStage<T> end;
        try {
            end = effect.get();
        } catch (RuntimeException e) {
            end = CompletableFuture.failedFuture(e);
        }
        end.whenComplete((result, failure) -> {
            Runnable complete =
                    failure == null ? () -> answer.complete(result) : () -> answer.completeExceptionally(failure);
            long bytes = SMALL_BYTES + (failure == null ? sizes.answer().applyAsInt(result) : 0);
            if (losesLargeAnswers && bytes > PACKET_BYTES) {
                return;
            }
            BooleanSupplier isWanted = () -> {
                arriving.addAndGet(bytes > SMALL_BYTES ? 1 : 0);
                return !answer.isDone();
            };
            called.uplink.send(bytes, isWanted, () -> {
                if (isAnswered()) {
                    run.time.after(latency(), () -> caller.execute(sender, complete));
                }
            });
        });
    }

    /** Draws how often a request arrives: once, never if the network loses the request, or twice. */
    private int requests() {
        if (isBlocked) {
            return 0;
        }
        if (run.isHealed()) {
            return 1;
        }
        int drawn = run.random.nextInt(10);
        if (run.time.nowMs() < requestsLostUntilMs || drawn == 0) {
            run.count(Fault.REQUEST_LOST);
            return 0;
        }
        if (drawn == 1) {
            run.count(Fault.REQUEST_REPEATED);
        }
        return drawn == 1 ? 2 : 1;
    }

    private boolean isAnswered() {
        if (losesAnswers) {
            return false;
        }
        boolean isLost = !run.isHealed() && (run.time.nowMs() < answersLostUntilMs || run.random.nextInt(10) == 0);
        if (isLost) {
            run.count(Fault.ANSWER_LOST);
        }
        return !isLost;
    }

    /** Draws a latency, sometimes above the time-out of the call. */
    private long latency() {
        if (!run.isHealed() && run.random.nextInt(10) == 0) {
            run.count(Fault.DELAY);
            return run.random.nextInt(400);
        }
        return distanceMs + 1 + run.random.nextInt(20);
    }
}
