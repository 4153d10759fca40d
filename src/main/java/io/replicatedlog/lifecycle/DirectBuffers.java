package io.replicatedlog.lifecycle;

import io.replicatedlog.time.Scheduler;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Frees the buffers of closed connections. They lie outside the heap, so Java would let them grow to the size of the heap before it
 * collects them, which is more than a container's limit leaves. A lower {@code MaxDirectMemorySize} would also limit the open connections.
 * Not thread-safe.
 */
final class DirectBuffers {

    static final long GROWTH_BYTES = 32 << 20;

    private static final long LOOK_MS = 250;

    private final LongSupplier usedBytes;
    private final Runnable collect;

    /** The lowest use since the last collection. */
    private long lowest;

    DirectBuffers(LongSupplier usedBytes, Runnable collect) {
        this.usedBytes = usedBytes;
        this.collect = collect;
    }

    /** With {@code ExplicitGCInvokesConcurrent}, a collection does not stop the node. */
    static void watch(Scheduler scheduler) {
        List<BufferPoolMXBean> pools = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
        LongSupplier used =
                () -> pools.stream().mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        scheduler.every(LOOK_MS, new DirectBuffers(used, System::gc)::look);
    }

    void look() {
        long used = usedBytes.getAsLong();
        lowest = Math.min(lowest, used);
        if (used - lowest >= GROWTH_BYTES) {
            collect.run();
            lowest = used;
        }
    }
}
