package io.replicatedlog.http;

import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends long waits of requests whose client has closed its connection. Checks every {@value #PERIOD_MS} ms, and only
 * requests that were already waiting at the last check. Thread-safe.
 */
@ApplicationScoped
public class WaitingClients {

    private static final long PERIOD_MS = 5_000;

    @Inject
    private NodeThreads threads;

    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();

    /** The remote address of a request. */
    public record Client(String address, int port) {

        /** Must be called on the request's own thread. */
        public static Client of(HttpServletRequest request) {
            return new Client(request.getRemoteAddr(), request.getRemotePort());
        }
    }

    /** Not a record, because two waits of the same client must not be equal. */
    private static final class Wait {
        private final Client client;
        private final Runnable leave;

        /** True if an earlier check has seen this wait. Used by the checking thread only. */
        private boolean isLong;

        private Wait(Client client, Runnable leave) {
            this.client = client;
            this.leave = leave;
        }
    }

    @PostConstruct
    void start() {
        threads.every(PERIOD_MS, this::look);
    }

    /**
     * Watches a client until its request is answered.
     *
     * @param leave ends the wait; called if the client disconnects first, perhaps more than once
     */
    public void watch(Client client, CompletionStage<?> answer, Runnable leave) {
        if (!answer.toCompletableFuture().isDone()) {
            Wait wait = new Wait(client, leave);
            waits.add(wait);
            answer.whenComplete((done, failure) -> waits.remove(wait));
        }
    }

    private void look() {
        List<Wait> all = List.copyOf(waits);
        List<Wait> patient = all.stream().filter(wait -> wait.isLong).toList();
        all.forEach(wait -> wait.isLong = true);
        if (!patient.isEmpty()) {
            Set<InetSocketAddress> closed = ClosedConnections.clients();
            patient.stream()
                    .filter(wait -> closed.contains(new InetSocketAddress(wait.client.address(), wait.client.port())))
                    .forEach(wait -> wait.leave.run());
        }
    }
}
