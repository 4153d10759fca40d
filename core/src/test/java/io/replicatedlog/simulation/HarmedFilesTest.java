package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program empties, shortens or deletes each file of a directory, alone and in pairs. No acknowledged entry is lost. */
@Tag("slow")
class HarmedFilesTest {
    private static final int SEEDS = 2;
    private static final int START = 5;

    /** The files of a directory, by the end of their names. */
    enum Victim {
        OLDEST_LOG(".log"),
        NEWEST_LOG(".log"),
        INDEX(".index"),
        DURABLE("durable"),
        IDENTITY("identity"),
        START("start");

        private final String suffix;

        Victim(String suffix) {
            this.suffix = suffix;
        }

        String in(SimulatedDisk disk) {
            List<String> names = disk.list().stream()
                    .filter(name -> name.endsWith(suffix) && disk.content(name).length > 0)
                    .toList();
            return names.get(this == OLDEST_LOG ? 0 : names.size() - 1);
        }
    }

    static Stream<Map<Victim, FileHarm>> harms() {
        List<Map.Entry<Victim, FileHarm>> single = Stream.of(Victim.values())
                .flatMap(victim -> Stream.of(FileHarm.values()).map(harm -> Map.entry(victim, harm)))
                .toList();
        return single.stream()
                .flatMap(first -> single.stream()
                        .filter(second ->
                                second.equals(first) || second.getKey().compareTo(first.getKey()) > 0)
                        .map(second -> new EnumMap<>(
                                second.equals(first) ? Map.ofEntries(first) : Map.ofEntries(first, second))));
    }

    static Stream<Map<Victim, FileHarm>> deletions() {
        return harms().filter(harms -> harms.values().stream().allMatch(FileHarm.DELETED::equals));
    }

    @ParameterizedTest
    @MethodSource("harms")
    void shouldLoseNothingIfTheOnlyOtherHolderIsHarmed(Map<Victim, FileHarm> harms) {
        forEachSeed(3, nodes -> {
            Node harmed = nodes.nodes.get(1);
            Node lagging = nodes.nodes.get(2);
            lagging.kill();
            nodes.append(4);
            nodes.nodes.get(0).kill();
            harmed.kill();
            harm(harmed, harms);
            Map<String, Integer> before = sizes(harmed);

            harmed.startIfDown();
            lagging.startIfDown();
            nodes.settle();

            if (harmed.disk.requestForOperator().isPresent()) {
                assertThat(harmed.disk.requestForOperator().orElseThrow()).contains("away and start the node");
                assertThat(sizes(harmed)).as("the files after a refusal").containsAllEntriesOf(before);
                harmed.loseStorage();
            }
            assertWholeAfterStart(nodes);
        });
    }

    @ParameterizedTest
    @MethodSource("harms")
    void shouldMendTheFilesOfARunningNodeWithoutAnOperator(Map<Victim, FileHarm> harms) {
        forEachSeed(3, nodes -> {
            Node primary = nodes.awaitPrimary();
            harm(nodes.cluster.randomNode(), harms);
            nodes.send(primary);
            nodes.settle();
            nodes.awaitEqualLogs();

            if (harms.containsKey(Victim.DURABLE) && harms.get(Victim.DURABLE) != FileHarm.DELETED) {
                // An unforced write may have restored a shortened marker. The node then needs a refill.
                nodes.nodes.forEach(Node::stopMachine);
                assertWholeAfterStart(nodes);
            } else {
                assertWholeAfterPowerCut(nodes);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void shouldGiveARemedyThatWorksIfMostNodesHaveLostTheirMarker(int lag) {
        for (int intact : List.of(0, 2)) {
            forEachSeed(3, nodes -> {
                nodes.nodes.get(2).kill();
                nodes.append(lag);
                nodes.nodes.forEach(Node::kill);
                nodes.nodes.stream()
                        .filter(node -> !node.equals(nodes.nodes.get(intact)))
                        .forEach(node -> harm(node, Map.of(Victim.DURABLE, FileHarm.DELETED)));
                nodes.startAll();
                nodes.settle();

                for (Node node : nodes.nodes) {
                    assertThat(node.disk.readOnlyMode().reason().orElseThrow())
                            .contains("Waiting will not help", "replicatedlog.recovery-answers=2")
                            .doesNotContain("missing members");
                    node.kill();
                    node.configure("replicatedlog.recovery-answers", 2);
                }
                assertWholeAfterStart(nodes);
            });
        }
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void shouldSaveFilesThatAreDeletedUnderAllRunningNodes(Map<Victim, FileHarm> harms) {
        for (int count : List.of(1, 3)) {
            forEachSeed(count, nodes -> {
                Node primary = nodes.awaitPrimary();
                nodes.nodes.forEach(node -> harm(node, harms));
                nodes.send(primary);
                nodes.settle();
                nodes.append(2);

                assertWholeAfterPowerCut(nodes);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldNeedNoOperatorAfterPowerCutsOnAllNodes(int count) {
        forEachSeed(count, nodes -> {
            for (int cut = 0; cut < 20; cut++) {
                nodes.append(1 + nodes.run.random.nextInt(5));
                nodes.send(nodes.awaitPrimary());
                nodes.run.time.runFor(nodes.run.random.nextInt(30));
                assertWholeAfterPowerCut(nodes);
            }
        });
    }

    private static void assertWholeAfterPowerCut(DirectedCluster nodes) {
        nodes.nodes.forEach(Node::stopMachine);
        nodes.startAll();
        assertThat(nodes.nodes)
                .allMatch(
                        node -> node.disk.isComplete()
                                && node.disk.storage().failure().isEmpty(),
                        "is complete");
        assertWholeAfterStart(nodes);
        assertThat(nodes.awaitPrimary().process().leadership().risk()).isEmpty();
    }

    private static void assertWholeAfterStart(DirectedCluster nodes) {
        nodes.startAll();
        nodes.awaitEqualLogs();
        nodes.nodes.forEach(node -> nodes.assertHasAcknowledged(node, START));
    }

    private static void harm(Node node, Map<Victim, FileHarm> harms) {
        Map<String, FileHarm> named = new TreeMap<>();
        harms.forEach((victim, harm) -> named.put(victim.in(node.disk.files()), harm));
        named.forEach(node.disk::harm);
    }

    private static Map<String, Integer> sizes(Node node) {
        SimulatedDisk disk = node.disk.files();
        return disk.list().stream().collect(Collectors.toMap(name -> name, name -> disk.content(name).length));
    }

    /** Each node has a trimmed log of several files. */
    private static void forEachSeed(int count, Consumer<DirectedCluster> test) {
        Seeds.each(
                SEEDS,
                random -> DirectedCluster.run(count, random, nodes -> {
                    nodes.append(20);
                    nodes.awaitEqualLogs();
                    nodes.nodes.forEach(node -> node.log().trim(START));
                    test.accept(nodes);
                }));
    }
}
