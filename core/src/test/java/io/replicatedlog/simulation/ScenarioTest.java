package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays the failovers and transfers in {@code test/resources/scenarios}. A file has paragraphs of commands, each followed by {@code ----}
 * and what {@link RoleTrace} saw meanwhile. Every seed must give that output. {@code -Dscenarios.rewrite} records it. Where either of two nodes
 * could be first, {@code hold-back} keeps one from standing.
 */
@Tag("slow")
class ScenarioTest {

    private static final Path FOLDER = ProjectRoot.resolve("core/src/test/resources/scenarios");
    private static final String OUTPUT = "----";
    private static final int SEEDS = 10;

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldPlayAsRecorded(String name) throws IOException {
        String recorded = Files.readString(FOLDER.resolve(name));
        List<String> played = new ArrayList<>();
        int nodes = recorded.contains("node5") ? 5 : 3;

        PacedCluster.forEachSeed(SEEDS, nodes, paced -> played.add(play(recorded, paced)));

        if (Boolean.getBoolean("scenarios.rewrite")) {
            Files.writeString(FOLDER.resolve(name), played.getFirst());
        }
        String expected = Files.readString(FOLDER.resolve(name));
        played.forEach(output -> assertThat(output).isEqualTo(expected));
    }

    private static String play(String scenario, PacedCluster paced) {
        RoleTrace trace = new RoleTrace(paced.cluster);
        paced.run.time.afterEachStep(trace::observe);
        List<String> paragraphs = new ArrayList<>();
        for (String paragraph : scenario.strip().split("\n\n")) {
            List<String> lines = new ArrayList<>(
                    paragraph.lines().takeWhile(line -> !OUTPUT.equals(line)).toList());
            lines.stream().filter(line -> !line.startsWith("#")).forEach(line -> carryOut(line.split(" "), paced));
            trace.observe();
            List<String> output = trace.take();
            if (paragraph.contains(OUTPUT)) {
                lines.add(OUTPUT);
                lines.addAll(output);
            }
            paragraphs.add(String.join("\n", lines));
        }
        return String.join("\n\n", paragraphs) + "\n";
    }

    private static void carryOut(String[] words, PacedCluster paced) {
        switch (words[0]) {
            case "set" -> paced.configure(words[1], words[2]);
            case "start" -> {
                paced.start();
                paced.runFor(8_000); // until all nodes have exchanged pings
            }
            case "run" -> paced.runFor(Duration.parse("PT" + words[1]).toMillis());
            default -> carryOut(words, paced, node(words[1], paced));
        }
    }

    private static void carryOut(String[] words, PacedCluster paced, Node node) {
        List<Node> others = paced.others(node);
        switch (words[0]) {
            case "append" -> paced.append(node, 1, words.length > 2 ? PacedCluster.MEGABYTE / 500 : 10);
            case "kill" -> node.kill();
            case "wipe" -> node.loseStorage();
            case "stop" -> paced.stop(node);
            case "restart" -> paced.run.time.after(0, node::startIfDown);
            case "pause" -> node.machine.pause();
            case "resume" -> paced.run.time.after(0, node.machine::resume);
            case "isolate" -> paced.isolate(node, true);
            case "reconnect" -> paced.isolate(node, false);
            case "block-calls-to" ->
                others.forEach(other -> paced.cluster.wire(other, node).block(true));
            case "lose-large-packets-from" -> others.forEach(other -> paced.loseLargePackets(node, other));
            case "fill-disk" -> node.disk.fill();
            case "starve" -> paced.starve(node, () -> true);
            case "hold-back" -> node.process().leadership().stop();
            case "promote" -> paced.promote(node);
            case "transfer" ->
                node.machine.execute(
                        () -> node.process().leadership().transferLeadership(node(words[2], paced).member));
            default -> throw new IllegalArgumentException("No such command: " + words[0]);
        }
    }

    private static Node node(String name, PacedCluster paced) {
        return paced.nodes.get(Integer.parseInt(name.substring("node".length())) - 1);
    }
}
