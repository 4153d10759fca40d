package io.replicatedlog.election;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Holds;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import java.util.List;
import java.util.OptionalLong;

/** A log that forwards every call to another one; tests override single methods. */
public class ForwardingLog implements Log {

    private final Log log;

    protected ForwardingLog(Log log) {
        this.log = log;
    }

    @Override
    public long start() {
        return log.start();
    }

    @Override
    public long end() {
        return log.end();
    }

    @Override
    public long durable() {
        return log.durable();
    }

    @Override
    public long appendBoundaryAtOrBefore(long offset) {
        return log.appendBoundaryAtOrBefore(offset);
    }

    @Override
    public long incarnation() {
        return log.incarnation();
    }

    @Override
    public long sizeInBytes() {
        return log.sizeInBytes();
    }

    @Override
    public OptionalLong epochAt(long offset) {
        return log.epochAt(offset);
    }

    @Override
    public long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        return log.append(epoch, timestamp, labels, messages);
    }

    @Override
    public void append(Records records) {
        log.append(records);
    }

    @Override
    public long force() {
        return log.force();
    }

    @Override
    public Records read(long from, int maxEntries, int maxBytes) {
        return log.read(from, maxEntries, maxBytes);
    }

    @Override
    public Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes) {
        return log.readIntact(from, previousEpoch, maxEntries, maxBytes);
    }

    @Override
    public void truncate(long end) {
        log.truncate(end);
    }

    @Override
    public void rewind(long end) {
        log.rewind(end);
    }

    @Override
    public void trim(long start) {
        log.trim(start);
    }

    @Override
    public Holds holds() {
        return log.holds();
    }

    @Override
    public void resetTo(long start, long epoch, long committed) {
        log.resetTo(start, epoch, committed);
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
