package io.replicatedlog.speed;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.RecentTimes;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.SlowNode.Cause;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSpeedsTest {

    private final ManualTime time = new ManualTime();
    private final Member primary = member(0);
    private final RecentTimes own = new RecentTimes();
    private final Map<Member, NodeReport> reports = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"3, 0, false", "3, 1, false", "3, 2, true", "5, 2, false", "5, 3, true"})
    void shouldCountOnlySecondariesThatReportTheirTimes(int nodes, int reporting, boolean isSlow) {
        List<Member> members = members(nodes);

        measure(200, members.subList(1, 1 + reporting));

        SlowNode slow = new SlowNode(primary, Cause.DISK, 200, 2);
        assertThat(speeds(members).slowNodes()).isEqualTo(isSlow ? List.of(slow) : List.of());
        assertThat(members.subList(1, nodes))
                .filteredOn(member -> speeds(members).isQuickerThan(slow, member))
                .isEqualTo(members.subList(1, 1 + reporting));
    }

    @ParameterizedTest
    @CsvSource({"54, false", "55, true"})
    void shouldCallANodeSlowAboveTwiceTheUsualTimeAndTheMargin(int fsyncMs, boolean isSlow) {
        measure(fsyncMs, members(3).subList(1, 3));

        assertThat(speeds(members(3)).slowNodes()).hasSize(isSlow ? 1 : 0);
    }

    @Test
    void shouldForgetASlowDiskOnceTheLogIsIdle() {
        measure(200, members(3).subList(1, 3));
        assertThat(speeds(members(3)).slowNodes()).hasSize(1);

        time.advance(8_000);

        assertThat(speeds(members(3)).slowNodes()).isEmpty();
    }

    @Test
    void shouldNotBlameTheDiskOrNetworkOfOneNodeWhileAllAreStarved() {
        List<Member> members = members(3);
        Timing late = new Timing(180, 180);
        for (Member member : members) {
            Timing disk = member.equals(primary) ? late : new Timing(2, 2);
            reports.put(member, new NodeReport(new UUID(0, 0), member.url(), Set.of(), disk.usualMs(), disk, late, 1));
        }
        Map<Member, Timing> trips = Map.of(member(1), late, member(2), late);

        assertThat(new NodeSpeeds(primary, members, reports, trips).slowNodes()).isEmpty();
    }

    private void measure(int ownFsyncMs, List<Member> secondaries) {
        for (int second = 0; second < 10; second++) {
            time.advance(1_000);
            own.add(time.nowMs(), ownFsyncMs);
        }
        secondaries.forEach(member -> reports.put(member, report(member, new Timing(2, 2))));
    }

    private NodeSpeeds speeds(List<Member> members) {
        reports.put(primary, report(primary, own.timing(time.nowMs())));
        return new NodeSpeeds(primary, members, reports, Map.of());
    }

    private static NodeReport report(Member member, Timing disk) {
        return new NodeReport(new UUID(0, 0), member.url(), Set.of(), disk.usualMs(), disk, Timing.NONE, 1);
    }

    private static List<Member> members(int count) {
        return IntStream.range(0, count).mapToObj(NodeSpeedsTest::member).toList();
    }

    private static Member member(int number) {
        return new Member(URI.create("http://node" + number + ":8080"));
    }
}
