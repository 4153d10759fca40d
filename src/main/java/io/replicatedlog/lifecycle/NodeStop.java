package io.replicatedlog.lifecycle;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.forward.AppendForwarder;
import io.replicatedlog.election.Leadership.Transfer;
import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Stops the node in one order, as soon as the process is told to end. The server itself first waits for open requests,
 * and only then stops the application: too late for clients that wait.
 *
 * <p>The steps run once, in the JVM's exit hook or where the application stops before the process. They do not use the
 * logger, which the JDK closes at the same moment.
 */
@ApplicationScoped
public class NodeStop {

    /** The time in which waiting appends may still get their regular answers. All are answered within 2 s. */
    private static final long LAST_ANSWERS_MS = 1_000;

    /** The server does not wait longer for requests that are under way. */
    private static final long TRANSFER_MS = 10_000;

    @Inject
    private NodeConfig config;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private NodeThreads threads;

    @Inject
    private Shutdown requests;

    @Inject
    private AppendForwarder forwarder;

    private final Thread hook = new Thread(this::stopWithProcess, "stop-node");

    void register() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException processEnds) {
            hook.start();
        }
    }

    /** In development mode, the application stops while the process continues. */
    void stopWithApplication(@Observes jakarta.enterprise.event.Shutdown event) throws InterruptedException {
        try {
            if (Runtime.getRuntime().removeShutdownHook(hook)) {
                stop();
            }
        } catch (IllegalStateException processEnds) {
            hook.join(TRANSFER_MS); // the steps need the beans
        }
    }

    private void stopWithProcess() {
        LateHealthTimers.silence();
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop() throws InterruptedException {
        BrokenClasses.whenFound(broken -> {}); // a stopped application cannot load classes
        node.leadership().stop();
        threads.replaceServerThreads();
        try {
            answerAndTransfer();
        } finally {
            threads.stopTimer();
        }
    }

    private void answerAndTransfer() throws InterruptedException {
        long startMs = Clock.SYSTEM.nowMs();
        requests.refuseRequests();
        node.releaseReaders();
        CompletableFuture<Transfer> transfer = transferLeadership();

        try {
            forwarder.stop(LAST_ANSWERS_MS);
            hasEnded(transfer, startMs + LAST_ANSWERS_MS);
        } finally {
            int waiting = node.primaryLog().close();
            System.out.println("Stopping; " + waiting + " waiting appends answered with outcome-unknown");
        }

        if (!hasEnded(transfer, startMs + TRANSFER_MS) || transfer.join() == Transfer.FAILED) {
            System.out.println("Leadership transfer failed; the other nodes will elect a primary");
        } else if (transfer.join() == Transfer.DONE) {
            System.out.println("Leadership transferred to another node");
        }
    }

    private CompletableFuture<Transfer> transferLeadership() {
        return config.failover() == NodeConfig.Failover.AUTOMATIC
                ? Failure.staged(node.leadership()::transferLeadershipOnStop).toCompletableFuture()
                : CompletableFuture.completedFuture(Transfer.NO_SUCCESSOR);
    }

    /** Waits for a transfer until a deadline. */
    private static boolean hasEnded(CompletableFuture<Transfer> transfer, long deadlineMs) throws InterruptedException {
        try {
            transfer.get(Math.max(0, deadlineMs - Clock.SYSTEM.nowMs()), MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
