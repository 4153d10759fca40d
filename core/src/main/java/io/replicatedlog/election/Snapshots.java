package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.secondary.FsyncTime.Fsync;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Takes the {@link Snapshot}s of a node. Thread-safe, and takes no lock that anyone holds during a read or a write. */
final class Snapshots {

    private final ElectionSettings settings;
    private final Leadership.Parts parts;
    private final Membership membership;
    private final Clock clock;

    private volatile Optional<Event.Heartbeat> lastHeartbeat = Optional.empty();

    Snapshots(ElectionSettings settings, Leadership.Parts parts, Membership membership, Clock clock) {
        this.settings = settings;
        this.parts = parts;
        this.membership = membership;
        this.clock = clock;
    }

    void heard(Event.Heartbeat heartbeat) {
        lastHeartbeat = Optional.of(heartbeat);
    }

    Snapshot take() {
        Replica replica = parts.replica();
        Fsync fsync = replica.fsyncs().last();
        return new Snapshot(
                clock.nowMs(),
                clock.wallClockMs(),
                parts.identity().load(),
                membership.members(),
                membership.exclusion(),
                parts.livenessFailure().get(),
                parts.readOnlyMode().reason(),
                new Snapshot.Storage(
                        parts.log().end(),
                        fsync.ms() * settings.maxBatchBytes() / Math.max(settings.maxBatchBytes(), fsync.bytes()),
                        fsync.endedMs(),
                        parts.hasRoom().getAsBoolean(),
                        parts.isDiverged().getAsBoolean(),
                        parts.hasFailingIndex().getAsBoolean()),
                new Snapshot.Batches(
                        lastHeartbeat,
                        replica.work().hasArrivedWithin(2 * settings.tickMs()),
                        replica.work().isUnderWay(),
                        replica.status().lag().orElse(0) > 0),
                new Snapshot.Votes(
                        parts.permission().answers(),
                        parts.permission().isUsed(),
                        replica.voteLifetime().ms(),
                        replica.voteLifetime().mayEarlierVoteCount()),
                parts.primaryLog().currentEpoch().map(this::ownEpoch));
    }

    private Snapshot.OwnEpoch ownEpoch(Epoch id) {
        Map<Member, Snapshot.Secondary> secondaries = new HashMap<>();
        for (Member member : membership.receivers()) {
            secondaries.put(
                    member,
                    new Snapshot.Secondary(
                            parts.primaryLog().held(member),
                            parts.primaryLog().isFollowedBy(member),
                            parts.replication().isHealthy(member),
                            parts.replication().isOverdue(member, settings.tickMs()),
                            parts.replication().isOverdue(member, settings.timeoutMs()),
                            parts.replication().bulkMs(member)));
        }
        return new Snapshot.OwnEpoch(
                id,
                parts.primaryLog().isEstablished(),
                !parts.readOnlyMode().isFor(Cause.QUORUM),
                parts.readOnlyMode().isFor(Cause.TRANSFER),
                parts.isOverrun().getAsBoolean(),
                parts.log().holds().isInUse(),
                parts.log().durable(),
                parts.primaryLog().committed(),
                parts.log().sizeInBytes(),
                Map.copyOf(secondaries));
    }
}
