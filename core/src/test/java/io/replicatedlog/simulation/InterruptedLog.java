package io.replicatedlog.simulation;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Holds;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import java.util.List;
import java.util.OptionalLong;

/**
 * The log of a node for its {@link io.replicatedlog.secondary.Replica}. Other threads run between the calls. Any thread may
 * run during a force, because the caller holds no lock then. Before other calls only the thread that checks the storage
 * runs, because that thread needs no lock of the caller.
 */
final class InterruptedLog implements Log {

    private final Log log;
    private final Node node;

    InterruptedLog(Log log, Node node) {
        this.log = log;
        this.node = node;
    }

    private Log log() {
        node.awaitReplica();
        node.disk.checkFailedStorageSometimes();
        return log;
    }

    @Override
    public long start() {
        return log.start();
    }

    @Override
    public long end() {
        return log().end();
    }

    @Override
    public long durable() {
        return log().durable();
    }

    @Override
    public long appendBoundaryAtOrBefore(long offset) {
        return log().appendBoundaryAtOrBefore(offset);
    }

    @Override
    public long incarnation() {
        return log().incarnation();
    }

    @Override
    public long sizeInBytes() {
        return log().sizeInBytes();
    }

    @Override
    public OptionalLong epochAt(long offset) {
        return log().epochAt(offset);
    }

    @Override
    public long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        return log().append(epoch, timestamp, labels, messages);
    }

    @Override
    public void append(Records records) {
        log().append(records);
    }

    @Override
    public long force() {
        node.machine.suspendSometimes();
        if (log.durable() < log.end()) {
            node.fsync(log);
        }
        long durable = log().force();
        node.machine.suspendSometimes();
        return durable;
    }

    @Override
    public Records read(long from, int maxEntries, int maxBytes) {
        return log().read(from, maxEntries, maxBytes);
    }

    @Override
    public Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes) {
        return log().readIntact(from, previousEpoch, maxEntries, maxBytes);
    }

    @Override
    public void truncate(long end) {
        long before = log().end();
        log.truncate(end);
        if (end < before) {
            node.truncated();
        }
    }

    @Override
    public void rewind(long end) {
        log.rewind(end);
    }

    @Override
    public void trim(long start) {
        log().trim(start);
    }

    @Override
    public Holds holds() {
        return log.holds();
    }

    @Override
    public void resetTo(long start, long epoch, long committed) {
        log().resetTo(start, epoch, committed);
    }

    @Override
    public long[] erasures(long from, long until) {
        return log.erasures(from, until);
    }

    @Override
    public long erasedUntil() {
        return log.erasedUntil();
    }

    @Override
    public ErasePlan.Result erase(ErasePlan plan) {
        return log.erase(plan);
    }
}
