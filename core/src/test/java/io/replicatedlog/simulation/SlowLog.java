package io.replicatedlog.simulation;

import io.replicatedlog.election.ForwardingLog;
import io.replicatedlog.log.Log;

/** The log of a primary, whose fsyncs take the time of the node's {@link SlowDisk}. */
final class SlowLog extends ForwardingLog {

    private final Node node;

    SlowLog(Log log, Node node) {
        super(log);
        this.node = node;
    }

    @Override
    public long force() {
        if (node.machine.slowDisk.isSlow() && durable() < end()) {
            node.fsync(this);
        }
        return super.force();
    }
}
