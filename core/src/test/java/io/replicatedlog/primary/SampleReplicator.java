package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.LogLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;

/** The replicator to one secondary, step by step: the test runs each task and gives each answer. */
abstract class SampleReplicator {

    static final UUID FIRST_NODE = new UUID(9, 1);
    static final long LONG_MS = 60_000;

    final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000_000)).establish(FIRST);
    final ManualExecutor executor = new ManualExecutor();
    final LogLines lines = new LogLines(SecondaryReplicator.class);

    /** The calls of the listener, in order. */
    final List<String> told = new ArrayList<>();

    /** The calls of the meters, in order. */
    final List<String> counted = new ArrayList<>();

    final FakePeer peer = new FakePeer(FIRST_NODE);
    final SecondaryReplicator replicator = replicator(1, peer);

    private final class Listener implements SecondaryReplicator.Listener {
        @Override
        public void acknowledged(Member member) {
            told.add("acknowledged by " + member.url().getHost());
        }

        @Override
        public void notFollowing(Member member) {
            told.add("not followed by " + member.url().getHost());
        }

        @Override
        public void fenced(Epoch over, ReplicationRefusedException by) {
            told.add("fenced in epoch " + over.number() + " by " + by.epoch());
        }
    }

    SecondaryReplicator replicator(int number, FakePeer to) {
        SecondaryReplicator.Meters meters = new SecondaryReplicator.Meters() {
            @Override
            public void acknowledged(int entries, long nanos) {
                counted.add(entries + " entries in " + nanos / 1_000_000 + " ms");
            }

            @Override
            public void failed() {
                counted.add("failed");
            }
        };
        return node.replicator(secondary(number), to, executor, new Listener(), meters);
    }

    @AfterEach
    void close() {
        lines.close();
    }

    void givenASecondaryThatHolds(int entries) {
        for (int i = 0; i < entries; i++) {
            node.append("entry " + i, 1);
        }
        wake();
        answer(entries);
        assertThat(node.primary.held(secondary(1))).isEqualTo(entries);
        told.clear();
        counted.clear();
    }

    void wake() {
        replicator.wake();
        executor.run();
    }

    void answer(long end) {
        peer.answer(end);
        executor.run();
    }

    static ReplicationRefusedException refused(Reason reason, Optional<Epoch> currentEpoch, long epoch) {
        return new ReplicationRefusedException(reason, "not from you", currentEpoch, epoch, 0, Optional.empty());
    }
}
