package io.replicatedlog.client;

import io.replicatedlog.client.internal.threads.Time;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the reads that a client has in flight, and so its connections. Further reads wait in the order of their calls. Without a limit,
 * thousands of virtual threads would each begin a TLS handshake, and hardly any would finish in time.
 *
 * <p>Thread-safe: guarded by its own monitor, under which no read starts.
 */
final class ReadPermits {

    static final int MAX_READS = 64;

    private final Time time;
    private final SequencedSet<CompletableFuture<Void>> waiting = new LinkedHashSet<>();
    private int taken;

    ReadPermits(Time time) {
        this.time = time;
    }

    /** @return completes when the read may start. {@link #release} must follow, also if the read ends before that */
    synchronized CompletableFuture<Void> acquire() {
        CompletableFuture<Void> permit = new CompletableFuture<>();
        if (taken < MAX_READS) {
            taken++;
            permit.complete(null);
        } else {
            waiting.add(permit);
        }
        return permit;
    }

    void release(CompletableFuture<Void> permit) {
        CompletableFuture<Void> next;
        synchronized (this) {
            if (waiting.remove(permit)) {
                return;
            }
            if (waiting.isEmpty()) {
                taken--;
                return;
            }
            next = waiting.removeFirst();
        }
        time.after(0, () -> next.complete(null)); // a row of reads that fail at once would overflow this stack
    }
}
