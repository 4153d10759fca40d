package io.replicatedlog.process;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The load of the machine, or of the container if that has a limit. */
public final class ProcessorLoad {

    private static final double BUSY = 0.8;

    private ProcessorLoad() {}

    /** Returns whether the processors had idle time since the last call; true if Java cannot tell. */
    public static boolean hasRoom() {
        return !(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)
                || system.getCpuLoad() < BUSY;
    }
}
