package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a single node of the jar, with and without caches, in turn with the last release and a minimal application on the same Liberty, with the same JVM options. Not a test. */
class StartupBenchmark {

    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);

    private static final String BUILD = """
            server=$0/servers/replicated-log
            mkdir -p "$server/apps"
            cp system-tests/programs/bare/server.xml src/main/liberty/config/jvm.options "$server"
            for feature in $2; do sed -i "s#</featureManager>#<feature>$feature</feature>&#" "$server/server.xml"; done
            javac -proc:none -cp "$1" -d "$0/WEB-INF/classes" system-tests/programs/bare/*.java
            jar cf "$server/apps/bare.war" -C "$0" WEB-INF
            """;

    @Test
    void shouldMeasureStartupBesideBareLiberty(@TempDir Path folder) throws IOException {
        try (LibertyNode node = LibertyCluster.node("bench-startup", "node", LibertyCluster.NO_OPTIONS);
                LibertyNode trained = LibertyCluster.node("bench-startup", "trained", LibertyCluster.NO_OPTIONS);
                LibertyNode last = LibertyCluster.node("bench-startup", "last-release", LibertyCluster.NO_OPTIONS);
                LibertyNode bare = minimal(folder, "bare", "");
                LibertyNode full =
                        minimal(folder, "bare-with-all-features", "mpMetrics-5.1 mpOpenAPI transportSecurity-1.0")) {
            trained.useJar(ShippedBenchmark.trainedJar());
            last.useJar(ShippedBenchmark.lastJar());
            last.configure(Map.of("WLP_JAR_EXTRACT_ROOT", folder.toString()));
            List<LibertyNode> servers = List.of(bare, full, last, node, trained);
            servers.forEach(StartupBenchmark::seconds); // fills the work areas, and unpacks the jar
            double[][] times = new double[servers.size()][ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = 0; i < times.length; i++) {
                    times[i][round] = seconds(servers.get(i));
                }
            }
            for (int i = 0; i < times.length; i++) {
                say(
                        "%s: %.2f s, ratio %.2f, of %s",
                        servers.get(i).name(),
                        median(times[i]),
                        median(times[i]) / median(times[0]),
                        Arrays.toString(times[i]));
            }
        }
    }

    private static LibertyNode minimal(Path folder, String name, String moreFeatures) {
        String directory = folder.resolve(name).toString();
        new Program("bash", "-ec", BUILD, directory, System.getProperty("java.class.path"), moreFeatures).output();
        LibertyNode server = LibertyCluster.node("bench-startup", name, LibertyCluster.NO_OPTIONS);
        server.configure(Map.of("WLP_USER_DIR", directory, "WLP_SKIP_BOOTSTRAP_AGENT", "1"));
        return server;
    }

    private static double seconds(LibertyNode server) {
        LogClient client = server.client();
        long startNs = System.nanoTime();
        server.launch();
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(UncheckedIOException.class)
                .until(() -> client.get("/api/v1/ready").status() == 200);
        long ms = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
        server.stop();
        return ms / 1e3;
    }
}
