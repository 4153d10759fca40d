package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A replica, its storage, and the calls of other nodes. Most messages have one letter. */
abstract class ReplicaFixture {

    static final UUID LOG_ID = new UUID(1, 1);
    static final UUID OTHER_LOG = new UUID(2, 2);
    static final Epoch FIRST = new Epoch(LOG_ID, 1);
    static final Epoch SECOND = new Epoch(LOG_ID, 2);
    static final Epoch THIRD = new Epoch(LOG_ID, 3);

    /** The node id of the replica. */
    static final UUID NODE = new UUID(8, 2);

    static final UUID PRIMARY_NODE = new UUID(8, 1);
    static final URI PRIMARY = URI.create("http://primary:8080");

    static final UUID ONE = new UUID(9, 1);
    static final UUID TWO = new UUID(9, 2);

    /** Another member, which may become the primary. */
    static final URI CANDIDATE = URI.create("http://candidate:8080");

    /** The members of a log that was created with the replica among them. */
    static final Members MEMBERS = members(NODE);

    static final Replica.ReorderBounds LARGE_BUFFER = new Replica.ReorderBounds(100, 1_000_000);

    /** The calls of the listener, each with the messages of the log at that time. */
    final List<String> notified = new ArrayList<>();

    HookedLog hooks;
    Log log;
    IdentityStore identity;
    Replica replica;

    ReplicaFixture() {
        start(new InMemoryLog(Long.MAX_VALUE), IdentityStore.inMemory(NODE), LARGE_BUFFER);
    }

    /** Starts a node with this storage and a disk that always answers. */
    final void start(Log storage, IdentityStore stored, Replica.ReorderBounds bounds) {
        hooks = new HookedLog(storage);
        log = hooks.log();
        identity = stored;
        CommittedOffset committed = new CommittedOffset(stored.load().committed());
        replica = new Replica(
                log,
                stored,
                committed,
                () -> {},
                listener(),
                new Random(1),
                bounds,
                VoteLifetime.NONE,
                new ManualTime());
    }

    /** Requires that the identity is stored before each notification. */
    private Replica.Listener listener() {
        return new Replica.Listener() {
            @Override
            public void voted(long epoch) {
                assertThat(epoch).isEqualTo(identity.load().epoch());
                notified.add("voted in " + epoch + " with " + content());
            }

            @Override
            public void emptied() {
                notified.add("emptied with " + content());
            }

            @Override
            public void follows(Batch batch) {
                assertThat(identity.load().currentEpoch()).contains(batch.currentEpoch());
                notified.add("follows " + batch.currentEpoch().number() + " with " + content());
            }
        };
    }

    /** @param replica the node id of the second of the three */
    static Members members(UUID replica) {
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        ids.put(new Member(PRIMARY), Optional.of(PRIMARY_NODE));
        ids.put(new Member(URI.create("http://replica:8080")), Optional.of(replica));
        ids.put(new Member(CANDIDATE), Optional.of(new UUID(8, 3)));
        return new Members(new Members.Version(1, 0), ids);
    }

    /** Records with one letter each; none for an empty text. */
    static Records letters(long first, long epoch, String letters) {
        return letters.isEmpty() ? Records.empty(first) : SampleRecords.records(first, epoch, letters.split(""));
    }

    /** The messages of the log. */
    final String content() {
        return String.join("", SampleRecords.messages(log));
    }

    static SampleBatch batch(Epoch epoch, long previousEpoch, Records records) {
        return new SampleBatch(epoch, previousEpoch, records);
    }

    /** A batch of entries with one letter each, all of the epoch itself. */
    static SampleBatch batch(Epoch epoch, long previousEpoch, long first, String letters) {
        return batch(epoch, previousEpoch, letters(first, epoch.number(), letters));
    }

    final Acknowledgement receive(SampleBatch batch) {
        return replica.receive(batch.build());
    }

    static VoteRequest request(long epoch, UUID candidate) {
        return new VoteRequest(new Vote(epoch, candidate), CANDIDATE, Optional.of(LOG_ID), Optional.of(MEMBERS));
    }

    /** Requires a refusal for this reason, and that the call changes nothing. */
    final ReplicationRefusedException refused(Reason reason, ThrowingCallable call) {
        ReplicationRefusedException refused = unchanged(ReplicationRefusedException.class, call);
        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused.end()).isEqualTo(replica.status().end());
        assertThat(refused.currentEpoch()).isEqualTo(replica.status().currentEpoch());
        return refused;
    }

    /** Requires that the caller has to continue at this offset, and that the call changes nothing. */
    final void mismatch(long end, long epoch, ThrowingCallable call) {
        MismatchException mismatch = unchanged(MismatchException.class, call);
        assertThat(mismatch.end()).isEqualTo(end);
        assertThat(mismatch.epoch()).isEqualTo(epoch);
    }

    final <T extends Throwable> T unchanged(Class<T> type, ThrowingCallable call) {
        List<Object> before = state();

        T thrown = catchThrowableOfType(type, call);

        assertThat(thrown).isNotNull();
        assertThat(state()).isEqualTo(before);
        return thrown;
    }

    private List<Object> state() {
        return List.of(replica.status(), content(), identity.load(), List.copyOf(notified));
    }
}
