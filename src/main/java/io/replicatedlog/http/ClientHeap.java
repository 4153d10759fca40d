package io.replicatedlog.http;

import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.BodyHeap;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.servlet.ServletRequest;

/**
 * The one budget of heap for all that clients send and receive: bodies, appends that wait or are forwarded, and responses. Calls between
 * nodes have their own, so that no client stops replication. Thread-safe.
 */
@ApplicationScoped
public class ClientHeap {

    private final HeapBudget budget =
            new HeapBudget(BodyHeap.share(Runtime.getRuntime().maxMemory()));

    public HeapBudget budget() {
        return budget;
    }

    /**
     * An empty lease for the response to a request under {@code /api}, which {@link ResponseLeases} closes. Call it once, on the request's
     * own thread.
     *
     * @param caller the name in the request's token
     */
    public HeapBudget.Lease forResponse(ServletRequest request, String caller) {
        HeapBudget.Lease lease = budget.lease("responses to " + caller);
        request.setAttribute(ResponseLeases.ATTRIBUTE, lease);
        return lease;
    }

    /**
     * Sizes a lease from {@link #forResponse} for a response that is made at once.
     *
     * @throws BadRequestProblem if there is no room
     */
    public static void reserve(HeapBudget.Lease lease, long responseBytes) {
        if (!lease.resize(HeapBudget.withOverhead(responseBytes))) {
            throw new BadRequestProblem(
                    ProblemType.TOO_MANY_WAITING, "Other responses hold this node's memory; try again in a moment");
        }
    }
}
