package io.replicatedlog.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The connection on which one machine calls another. Loses, repeats and delays requests and answers. */
final class Wire {

    static final int CALL_TIMEOUT_MS = 100;

    private final Run run;
    private final Machine caller;
    private final Machine called;

    /** The end of the time in which all requests are lost. */
    private long requestsLostUntilMs;

    /** The end of the time in which all answers are lost. */
    private long answersLostUntilMs;

    private boolean isBlocked;
    private boolean isRefusing;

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

    /** Refuses all connections until further notice, as a firewall may. */
    void refuse() {
        isRefusing = true;
    }

    /**
     * Calls the other machine. The request may arrive late, twice or never. The first result completes the call, unless
     * the process of the caller has ended.
     *
     * @param effect runs on the other machine. Its stage completes with the answer
     * @param needsDisk whether the effect waits for the disk
     */
    <T> CompletionStage<T> call(Supplier<CompletionStage<T>> effect, boolean needsDisk) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        int sender = caller.incarnation();
        int receiver = called.incarnation();
        if ((isRefusing || !called.isUp()) && run.time.nowMs() >= Math.max(requestsLostUntilMs, answersLostUntilMs)) {
            run.time.after(
                    latency(),
                    () -> caller.execute(sender, () -> fail(answer, new ConnectException("Connection refused"))));
            return answer;
        }
        for (int copies = requests(); copies > 0; copies--) {
            Runnable request = () -> carryOut(effect, answer, sender);
            run.time.after(latency(), () -> {
                if (needsDisk) {
                    called.executeOnDisk(receiver, request);
                } else {
                    called.execute(receiver, request);
                }
            });
        }
        run.time.after(CALL_TIMEOUT_MS, () -> {
            if (!answer.isDone()) {
                caller.execute(sender, () -> fail(answer, new SocketTimeoutException("no answer in time")));
            }
        });
        return answer;
    }

    private static void fail(CompletableFuture<?> answer, IOException failure) {
        answer.completeExceptionally(new UncheckedIOException(failure));
    }

    private <T> void carryOut(Supplier<CompletionStage<T>> effect, CompletableFuture<T> answer, int sender) {
        CompletionStage<T> end;
        try {
            end = effect.get();
        } catch (RuntimeException e) {
            end = CompletableFuture.failedFuture(e);
        }
        end.whenComplete((result, failure) -> {
            if (isAnswered()) {
                run.time.after(
                        latency(),
                        () -> caller.execute(sender, () -> {
                            if (failure == null) {
                                answer.complete(result);
                            } else {
                                answer.completeExceptionally(failure);
                            }
                        }));
            }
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
        return 1 + run.random.nextInt(20);
    }
}
