package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.reading.SharedSource;
import io.replicatedlog.reading.Turns;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Gives each read its share of the heap and the processors, by the name in its token. Searches, the parsing of long messages, and the reads
 * of names that wait for heap together get half of the processors. Thread-safe.
 */
@ApplicationScoped
class ReadShares {

    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private final Turns searches = new Turns(Math.max(1, PROCESSORS / 2), Clock.SYSTEM);

    /** More than the processors, because a read may wait for the disk. */
    private final Turns reads = new Turns(Math.max(8, 2 * PROCESSORS), Clock.SYSTEM);

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private ClientAccess access;

    @Inject
    private ClientHeap heap;

    /** Must be called on the request's own thread, and only once. */
    ReadShare of(HttpServletRequest request) {
        return new ReadShare(
                heap.forResponse(request, access.permit(request).caller().name()), searches, () -> {});
    }

    /** As {@link ReadShare#read}, for a response that is no search. */
    <T> T read(ReadShare share, Supplier<T> attempt) {
        return share.read(reads, attempt);
    }

    /** In place of {@link #of}. A search ends when its client has left, its token is revoked, or the node stops. */
    SharedSource of(HttpServletRequest request, EntrySource source, ReadParameters given, BooleanSupplier hasLeft) {
        if (!given.filter().isSearch()) {
            return new SharedSource(source, of(request), reads, reads);
        }
        Permit permit = access.permit(request);
        ReadShare share =
                new ReadShare(heap.forResponse(request, permit.caller().name()), searches, () -> {
                    permit.requireUnrevoked();
                    if (hasLeft.getAsBoolean() || node.readers().isClosed()) {
                        throw new RequestRefusedException(
                                RequestRefusedException.Reason.STOPPING,
                                "The search has ended, because the node stops or the client has closed its side of the connection");
                    }
                });
        return new SharedSource(source, share, searches, reads);
    }
}
