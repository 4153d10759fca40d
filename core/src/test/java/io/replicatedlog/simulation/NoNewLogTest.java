package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.runtime.LogLines;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code replicatedlog.create-log=false} on whole clusters, in virtual time. */
class NoNewLogTest {

    private static final String SETTING = "replicatedlog.create-log";
    private static final String FORBIDDEN = "replicatedlog.create-log=false forbids";
    private static final int SEEDS = Seeds.of(10);
    private static final int RESTORED = 30;
    private static final long SETTLED_MS = 15_000;

    @ParameterizedTest
    @CsvSource({"1, automatic", "3, automatic", "3, manual", "5, automatic"})
    void shouldFoundNoLogAndSayWhy(int count, String failover) {
        forEachSeed(count, nodes -> {
            nodes.configure("replicatedlog.failover", failover);

            nodes.start();

            nodes.assertNoLog();
            assertThat(nodes.all).allSatisfy(node -> {
                assertThat(reason(node)).contains(FORBIDDEN, "restore a backup");
                assertThat(node.identity().epoch()).as("the epochs used up").isZero();
            });
        });
    }

    @Test
    void shouldWarnAtTheStart() {
        try (LogLines lines = new LogLines(Leadership.class)) {
            new Nodes(1, 0).start();

            assertThat(lines.at(Level.WARNING)).anyMatch(line -> line.contains(FORBIDDEN));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldFoundNoLogOnAnOperatorsOrder(int count) {
        forEachSeed(count, nodes -> {
            nodes.configure("replicatedlog.recovery-answers", 0);
            nodes.start();

            for (Node node : nodes.all) {
                node.process().leadership().startElection(Optional.empty());
                nodes.settle();
            }

            nodes.assertNoLog();
            assertThat(reason(nodes.first)).contains(FORBIDDEN);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldFoundNoLogWhileOneMemberHasTheSetting(int guarded) {
        forEachSeed(3, nodes -> {
            nodes.configure(SETTING, "");
            nodes.all.get(guarded).configure(SETTING, false);

            nodes.start();

            nodes.assertNoLog();
            assertThat(reason(nodes.first)).contains(FORBIDDEN).doesNotContain("once every member runs");
        });
    }

    @Test
    void shouldGuardNodesWithoutAListAndLetThemFollowARestoredOne() {
        forEachSeed(3, nodes -> {
            nodes.configure("replicatedlog.nodes", "");
            nodes.configure("APP_MODE", "SECONDARY");
            nodes.first.configure("APP_MODE", "PRIMARY");
            nodes.first.configure(
                    "SECONDARY_URLS",
                    nodes.others.stream().map(node -> node.member.toString()).collect(Collectors.joining(",")));
            nodes.start();
            nodes.assertNoLog();
            assertThat(nodes.all).allSatisfy(node -> assertThat(reason(node)).contains(FORBIDDEN));

            restore(nodes.first);
            nodes.start();

            nodes.assertRestoredLog();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldStartALogThatIsRestoredOnTheFirstNodeWhileTheOthersWait(int count) {
        forEachSeed(count, nodes -> {
            nodes.start();

            restore(nodes.first);
            nodes.start();

            nodes.assertRestoredLog();
        });
    }

    @Test
    void shouldNameARestoreOnAnotherNode() {
        forEachSeed(3, nodes -> {
            Node wrong = nodes.others.get(0);
            restore(wrong);

            nodes.start();

            nodes.assertNoLog();
            assertThat(List.of(nodes.first, wrong))
                    .allSatisfy(node -> assertThat(reason(node)).contains("as after a restore: " + wrong.member));
        });
    }

    @Test
    void shouldRefillEachEmptiedNode() {
        forEachSeed(3, nodes -> {
            restore(nodes.first);
            nodes.start();

            for (Node node : nodes.all) {
                node.loseStorage();
                nodes.start();

                nodes.assertRestoredLog();
            }
        });
    }

    @Test
    void shouldRecoverFromTheLastMemberWithTheLog() {
        forEachSeed(3, nodes -> {
            restore(nodes.first);
            nodes.start();
            Node survivor = nodes.others.get(1);
            nodes.first.loseStorage();
            nodes.others.get(0).loseStorage();
            survivor.kill();
            survivor.permitRecovery();

            nodes.start();

            nodes.assertRestoredLog();
        });
    }

    @Test
    void shouldContinueALogWithoutEntriesAfterAFailOver() {
        forEachSeed(3, nodes -> {
            nodes.configure(SETTING, "");
            nodes.start();
            UUID log = nodes.first.identity().currentEpoch().orElseThrow().logId();
            nodes.configure(SETTING, false);
            nodes.all.forEach(Node::kill);

            nodes.others.forEach(Node::startIfDown);
            nodes.settle();

            assertThat(nodes.cluster.primary().orElseThrow().identity().isOf(log))
                    .isTrue();
        });
    }

    @Test
    void shouldWaitForARestoredNodeThatStopsBeforeItHasSentAnEntry() {
        forEachSeed(3, nodes -> {
            restore(nodes.first);
            nodes.all.forEach(Node::startIfDown);
            for (int ms = 0; ms < SETTLED_MS && !nodes.first.knowsLog(); ms++) {
                nodes.run.time.runFor(1);
            }
            Identity leading = nodes.first.identity();
            nodes.all.forEach(Node::kill);
            // Each one has stored what the first heartbeat makes it store.
            for (Node node : nodes.others) {
                node.startIfDown();
                node.disk
                        .storage()
                        .identity()
                        .update(own -> own.following(
                                leading.currentEpoch().orElseThrow(),
                                Optional.of(leading.node()),
                                leading.primary(),
                                leading.members()));
            }
            nodes.settle();
            assertThat(nodes.cluster.primaries()).isEmpty();
            nodes.others.forEach(Node::kill);
            nodes.others.get(0).permitRecovery();
            nodes.others.get(0).startIfDown();
            nodes.settle();
            assertThat(nodes.cluster.primaries()).as("after a forced election").isEmpty();

            nodes.start();

            nodes.assertRestoredLog();
        });
    }

    private static String reason(Node node) {
        return node.disk.readOnlyMode().reason().orElse("");
    }

    private static void restore(Node node) {
        RestoredEntries.restore(node, RESTORED, 10);
    }

    private static void forEachSeed(int count, Consumer<Nodes> test) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                test.accept(new Nodes(count, seed));
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Empty nodes with the setting, which do not run yet. */
    private static final class Nodes {
        final Run run;
        final Cluster cluster;
        final List<Node> all;
        final Node first;
        final List<Node> others;

        Nodes(int count, int seed) {
            run = new Run(Kind.FILE, Pace.REAL, new Random(seed));
            run.heal();
            run.invariants.skip(); // they know no restored entries
            cluster = new Cluster(run, count, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
            all = cluster.nodes;
            first = all.get(0);
            others = all.subList(1, count);
            configure(SETTING, false);
        }

        void configure(String property, Object value) {
            all.forEach(node -> node.configure(property, value));
        }

        void start() {
            all.forEach(Node::startIfDown);
            settle();
        }

        void settle() {
            run.time.runFor(SETTLED_MS);
        }

        void assertNoLog() {
            assertThat(all).noneMatch(Node::knowsLog);
        }

        void assertRestoredLog() {
            String states = all.stream().map(Node::describe).collect(Collectors.joining());
            assertThat(cluster.primaries()).as(states).hasSize(1);
            assertThat(all).as(states).allMatch(node -> node.committed() == RESTORED);
        }
    }
}
