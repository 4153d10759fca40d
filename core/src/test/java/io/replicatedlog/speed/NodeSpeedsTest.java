package io.replicatedlog.speed;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.speed.SlowNode.Cause;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSpeedsTest {

    private final ManualTime time = new ManualTime();
    private final Member primary = member(0);
    private final NodeSpeeds speeds = new NodeSpeeds(primary, time);

    @ParameterizedTest
    @CsvSource({"3, 0, false", "3, 1, false", "3, 2, true", "5, 2, false", "5, 3, true"})
    void shouldCountOnlySecondariesThatReportTheirTimes(int nodes, int reporting, boolean isSlow) {
        List<Member> members = members(nodes);

        measure(200, members.subList(1, 1 + reporting));

        SlowNode slow = new SlowNode(primary, Cause.DISK, 200, 2);
        assertThat(speeds.slowNodes(members)).isEqualTo(isSlow ? List.of(slow) : List.of());
        assertThat(members.subList(1, nodes))
                .filteredOn(member -> speeds.isQuickerThan(slow, member, members))
                .isEqualTo(members.subList(1, 1 + reporting));
    }

    @ParameterizedTest
    @CsvSource({"54, false", "55, true"})
    void shouldCallANodeSlowAboveTwiceTheUsualTimeAndTheMargin(int fsyncMs, boolean isSlow) {
        measure(fsyncMs, members(3).subList(1, 3));

        assertThat(speeds.slowNodes(members(3))).hasSize(isSlow ? 1 : 0);
    }

    @Test
    void shouldForgetASlowDiskOnceTheLogIsIdleOrAnEpochStarts() {
        for (Runnable end : List.<Runnable>of(() -> time.advance(8_000), speeds::reset)) {
            measure(200, members(3).subList(1, 3));
            assertThat(speeds.slowNodes(members(3))).hasSize(1);

            end.run();

            assertThat(speeds.slowNodes(members(3))).isEmpty();
        }
    }

    private void measure(int ownFsyncMs, List<Member> secondaries) {
        for (int second = 0; second < 10; second++) {
            time.advance(1_000);
            speeds.noteOwn(Cause.DISK, ownFsyncMs);
            secondaries.forEach(
                    member -> speeds.noteCall(member, 4, CallLoad.SMALL, new NodeTimes(2, 2, 0, NodeTimes.UNKNOWN)));
        }
    }

    private static List<Member> members(int count) {
        return IntStream.range(0, count).mapToObj(NodeSpeedsTest::member).toList();
    }

    private static Member member(int number) {
        return new Member(URI.create("http://node" + number + ":8080"));
    }
}
