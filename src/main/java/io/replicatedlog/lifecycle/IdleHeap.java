package io.replicatedlog.lifecycle;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import io.replicatedlog.time.Scheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Lets an idle node give back the heap that its start, or its last load, has taken. Java does that with a periodic collection, but
 * would repeat it for ever. So that collection is on only for a while after the node was busy, or its heap has grown. Not thread-safe.
 */
final class IdleHeap {

    /** The number of looks for which the collection stays on. */
    static final int LOOKS = 8;

    private static final long LOOK_MS = 5_000;
    private static final String OPTION = "G1PeriodicGCInterval";

    /** A busy node uses more processor time than this from one look to the next. */
    private static final Duration BUSY = Duration.ofMillis(LOOK_MS / 5);

    /** The time without a collection after which a node counts as idle. */
    private static final String IDLE_MS = "10000";

    private static final Logger LOG = Logger.getLogger(IdleHeap.class.getName());

    private long lastHeapBytes;
    private Duration lastCpu = Duration.ZERO;
    private int looksLeft;

    /** @param cpu the processor time of the process so far */
    boolean needsCollections(long heapBytes, Duration cpu) {
        boolean isActive = heapBytes > lastHeapBytes || cpu.minus(lastCpu).compareTo(BUSY) > 0;
        lastHeapBytes = heapBytes;
        lastCpu = cpu;
        looksLeft = isActive ? LOOKS : Math.max(0, looksLeft - 1);
        return looksLeft > 0;
    }

    /** Does nothing if the operator has set the option. */
    void watch(Scheduler scheduler) {
        try {
            HotSpotDiagnosticMXBean java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            VMOption.Origin origin = java.getVMOption(OPTION).getOrigin();
            // After a reload in dev mode, the option is from an earlier instance of this class.
            if (origin == VMOption.Origin.DEFAULT || origin == VMOption.Origin.MANAGEMENT) {
                OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
                scheduler.every(LOOK_MS, () -> {
                    boolean isOn = needsCollections(
                            Runtime.getRuntime().totalMemory(), Duration.ofNanos(system.getProcessCpuTime()));
                    java.setVMOption(OPTION, isOn ? IDLE_MS : "0");
                });
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.log(Level.FINE, "This Java has no periodic collection; an idle node keeps its heap", e);
        }
    }
}
