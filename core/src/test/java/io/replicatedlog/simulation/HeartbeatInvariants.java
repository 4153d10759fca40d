package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.heartbeat.Quorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The invariants of the quorum: a primary counts a member out soon if that member is down, and late if it is slow. */
final class HeartbeatInvariants {

    private final Node node;
    private final Run run;

    /** The present series of heartbeats to each member. */
    private final Map<Node, Series> series = new HashMap<>();

    HeartbeatInvariants(Node node, Run run) {
        this.node = node;
        this.run = run;
    }

    /** Starts a series of heartbeats to a member, whose earlier health is forgotten. */
    Series watch(Node member) {
        Series started = new Series(member);
        series.put(member, started);
        return started;
    }

    /** An acknowledgement of a member has arrived. */
    void acknowledged(Node member) {
        Optional.ofNullable(series.get(member)).ifPresent(known -> known.sinceSignOfLife = "");
    }

    /** Checks that an append was stored with a quorum of members that are not known to be down. */
    void checkQuorum() {
        List<Node> members = node.members();
        List<Node> notDown = members.stream()
                .filter(member ->
                        member == node || !series.get(member).sinceSignOfLife.contains("DD"))
                .toList();
        run.invariants.check(() -> assertThat(notDown)
                .as("the members that were not known to be down when %s accepted an append", node)
                .hasSizeGreaterThanOrEqualTo(Quorum.majority(members.size())));
    }

    /** The heartbeats to one member. Misses are noted as letters: D for a member that is down, T for a time-out. */
    final class Series {

        private final Node member;
        private String sinceHeartbeat = "";
        private String sinceSignOfLife = "";
        private long answeredMs;

        private Series(Node member) {
            this.member = member;
        }

        /** A heartbeat is sent. */
        void sent() {
            boolean confirms = sinceHeartbeat.equals("D") && sinceSignOfLife.equals("D");
            if (confirms && !node.machine.wasPausedSince(answeredMs)) {
                run.invariants.check(() -> assertThat(run.time.nowMs() - answeredMs)
                        .as("the time until %s confirms that %s is down", node, member)
                        .isEqualTo(run.pace.heartbeatMs() / 3));
            }
            if (node.process().heartbeats().health(member.member) == Health.UNHEALTHY) {
                run.invariants.check(() -> assertThat(sinceHeartbeat)
                        .as("the misses for which %s has counted %s out", node, member)
                        .matches("DD|.{3,}"));
            }
        }

        /** @param miss {@code null} if the call failed */
        void ended(Optional<Miss> miss, boolean isRefused) {
            answeredMs = run.time.nowMs();
            boolean isAlive = miss != null && miss.isEmpty();
            String letter = miss != null || isRefused ? "D" : "T";
            sinceHeartbeat = isAlive ? "" : sinceHeartbeat + letter;
            sinceSignOfLife = isAlive ? "" : sinceSignOfLife + letter;
        }
    }
}
