package io.replicatedlog.system.clients;

import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The logs of one scenario, by their numbers: 1 is that of the cluster, and each restore adds one on a single node. Thread-safe. */
final class ScenarioLogs implements AutoCloseable {

    private final LibertyCluster cluster;
    private final List<LibertyNode> restored = new CopyOnWriteArrayList<>();

    ScenarioLogs(LibertyCluster cluster) {
        this.cluster = cluster;
    }

    /** The node that the client gets. */
    String url(String number) {
        return node(Integer.parseInt(number)).url();
    }

    private LibertyNode node(int number) {
        return number == 1 ? cluster.secondary(1) : restored.get(number - 2);
    }

    /** @param until an offset, or nothing for all entries */
    void restore(String number, List<String> until) throws IOException {
        LibertyNode node = LibertyCluster.node("scenario", "log" + (restored.size() + 2), Map.of());
        Path backup = Files.createDirectories(node.data().getParent()).resolve("backup");
        new EmbeddedCommand("backup", backup.toString(), "--url", url(number)).output();
        List<String> restore = new ArrayList<>(
                List.of("restore", backup.toString(), node.data().toString()));
        until.forEach(offset -> restore.addAll(List.of("--until", offset)));
        new EmbeddedCommand(restore.toArray(String[]::new)).output();
        restored.add(node);
        node.launch().awaitReady();
        await("a primary").atMost(Duration.ofSeconds(60)).until(node::leads);
    }

    /** Replaces the id of each log by {@code log-NUMBER}. */
    String named(String text) {
        String named = text;
        for (int number = 1; !restored.isEmpty() && number <= restored.size() + 1; number++) {
            String id = node(number).client().get("/api/v1/history").json().getString("logId");
            named = named.replace(id, "log-" + number);
        }
        return named;
    }

    @Override
    public void close() {
        Closing.all(restored);
    }
}
