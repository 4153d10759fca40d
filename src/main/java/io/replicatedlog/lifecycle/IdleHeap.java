package io.replicatedlog.lifecycle;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.replicatedlog.time.Scheduler;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Lets an idle node give back the heap that its start, or its last load, has taken. Java does that with a periodic collection, but
 * would repeat it for ever. So that collection is on only while the heap is large.
 */
final class IdleHeap {

    static final String OPTION = "G1PeriodicGCInterval";
    static final long PERIOD_MS = 5_000;

    /** A collection leaves an empty node a little less than this. */
    static final long SMALL_BYTES = 88 << 20;

    /** The time without a collection after which a node counts as idle. */
    private static final String IDLE_MS = "10000";

    private static final Logger LOG = Logger.getLogger(IdleHeap.class.getName());

    private IdleHeap() {}

    /** Does nothing if the operator has set the option. */
    static void watch(Scheduler scheduler, LongSupplier heapBytes) {
        try {
            HotSpotDiagnosticMXBean java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (java.getVMOption(OPTION).getOrigin() == VMOption.Origin.DEFAULT) {
                scheduler.every(
                        PERIOD_MS, () -> java.setVMOption(OPTION, heapBytes.getAsLong() > SMALL_BYTES ? IDLE_MS : "0"));
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.log(Level.FINE, "This Java has no periodic collection; an idle node keeps its heap", e);
        }
    }
}
