package io.replicatedlog.secondary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.protocol.Batch;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Builds a batch; by default of an epoch that started with an empty log, and from a log that ends with the records. */
final class SampleBatch {

    private final Epoch epoch;
    private final long previousEpoch;
    private final Records records;
    private long committed;
    private long start;
    private long end;
    private long logStart;
    private Map<UUID, Long> acknowledged = Map.of();
    private long confirmed;
    private UUID node = ReplicaFixture.PRIMARY_NODE;
    private URI url = ReplicaFixture.PRIMARY;
    private Optional<Members> members = Optional.empty();

    SampleBatch(Epoch epoch, long previousEpoch, Records records) {
        this.epoch = epoch;
        this.previousEpoch = previousEpoch;
        this.records = records;
        this.end = records.end();
    }

    SampleBatch committed(long offset) {
        committed = offset;
        return this;
    }

    /** The epoch started here, after entries of earlier ones. */
    SampleBatch start(long offset) {
        start = offset;
        return this;
    }

    /** The primary's log ends here. */
    SampleBatch end(long offset) {
        end = offset;
        return this;
    }

    /** The primary's log is trimmed up to here. */
    SampleBatch logStart(long offset) {
        logStart = offset;
        return this;
    }

    /** The replica has acknowledged everything up to here in this epoch. */
    SampleBatch acknowledged(long offset) {
        acknowledged = Map.of(ReplicaFixture.NODE, offset);
        return this;
    }

    /** Enough members have confirmed this refill. */
    SampleBatch confirmed(long refill) {
        confirmed = refill;
        return this;
    }

    SampleBatch members(Members list) {
        members = Optional.of(list);
        return this;
    }

    /** Another node is the primary. */
    SampleBatch by(UUID primary, URI address) {
        node = primary;
        url = address;
        return this;
    }

    Batch build() {
        return new Batch(
                epoch,
                previousEpoch,
                committed,
                start,
                end,
                logStart,
                acknowledged,
                confirmed,
                node,
                url,
                members,
                1,
                records);
    }

    @Override
    public String toString() {
        return "epoch " + epoch.number() + " from offset " + start + ", entries from " + records.first() + ": "
                + SampleRecords.list(records).stream().map(Entry::message).toList();
    }
}
