package io.replicatedlog.threads;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * The platform threads that run virtual threads. A virtual thread keeps its carrier while it computes, reads a file or calls
 * RocksDB. Java's default is one carrier for each processor, so two reads of a hung disk could stop all virtual threads.
 */
final class Carriers {

    /** Far more than the reads that may use the disk at once. Java starts carriers on demand, and ends idle ones. */
    static final int MOST = 256;

    private Carriers() {}

    /** Applies to the whole process. */
    static void allowMany() {
        VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        scheduler.setParallelism(Math.max(MOST, scheduler.getParallelism()));
    }
}
