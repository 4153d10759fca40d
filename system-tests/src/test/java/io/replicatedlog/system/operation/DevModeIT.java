package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives {@code mvn liberty:dev} as a contributor does. */
@Gate
class DevModeIT {

    private static final String SERVER = "src/main/java/io/replicatedlog/api/PlatformProblem.java";
    private static final String CORE = "core/src/main/java/io/replicatedlog/reading/EntryJson.java";
    private static final String STORE = "store/src/main/java/io/replicatedlog/log/TrimmedException.java";

    /** The gate has run all unit tests already, so it gives Enter only one class. Empty for all. */
    private static final String ONLY_TEST = System.getProperty("dev.test", "");

    @Test
    void shouldTestReloadRestartAndQuit(@TempDir Path folder) throws Exception {
        int port = LibertyCluster.freePort();
        LogClient node = new LogClient("http://127.0.0.1:" + port);
        Supplier<String> missing = () -> node.get("/api/v1/missing").body();
        List<String> command = new ArrayList<>(
                List.of("mvn", "-B", "-ntp", "liberty:dev", "-DdebugPort=" + LibertyCluster.freePort()));
        if (!ONLY_TEST.isEmpty()) {
            command.add("-Dtest=" + ONLY_TEST);
        }
        Map<String, String> settings =
                Map.of("HTTP_PORT", Integer.toString(port), "JVM_ARGS", LibertyNode.QUICK_COMPILER);
        try (DevCheckout dev = new DevCheckout(folder, settings, command.toArray(String[]::new))) {
            dev.awaitOutput(DevCheckout.READY);
            await().atMost(Duration.ofMinutes(1)).until(() -> "READ_WRITE".equals(node.mode()));
            assertListensOnlyOnLocalhost(port);
            node.append("trimmed", 1);
            assertThat(node.append("order-1", "kept", 1, 30_000).status()).isEqualTo(200);
            assertThat(node.post("/api/v1/trim", "{\"before\":1}").status()).isEqualTo(200);

            dev.type("");
            dev.awaitOutput("Unit tests for replicated-log finished");
            assertThat(dev.output())
                    .containsPattern("Tests run: " + (ONLY_TEST.isEmpty() ? "\\d{3,}" : "[1-9]\\d*")
                            + ", Failures: 0, Errors: 0")
                    .doesNotContain("SimulationTest");

            dev.save(SERVER, "No such path", "Saved once");
            awaitReload(dev, missing, "Saved once");
            dev.save(STORE, "super(", "super(\"Saved in the store \" + ");
            awaitReload(dev, () -> node.get("/api/v1/entries?from=0").body(), "Saved in the store");
            dev.save(CORE, "\"epoch\\\":", "\"savedInTheCore\\\":");
            awaitReload(dev, () -> node.get("/api/v1/entries?from=1").body(), "savedInTheCore");

            dev.save(SERVER, "\"Saved once", "planted \"Saved once");
            dev.awaitOutput("source compilation had errors");
            assertThat(dev.errors())
                    .allMatch(line -> line.contains("PlatformProblem.java") || line.contains("had errors"));
            assertThat(missing.get()).contains("Saved once");
            dev.save(SERVER, "planted \"Saved once", "\"Fixed");
            awaitReload(dev, missing, "Fixed");

            dev.type("r");
            dev.awaitOutput("The server has been restarted");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(node.messages("order-1")).containsExactly("kept"));
            assertThat(missing.get()).contains("Fixed");
            assertListensOnlyOnLocalhost(port);

            dev.quit();
            assertThat(node.isReady()).isFalse();
        }
    }

    /** A server that listens on all interfaces would also accept this other loopback address. */
    private static void assertListensOnlyOnLocalhost(int port) {
        assertThatThrownBy(() -> new Socket("127.0.0.2", port).close()).isInstanceOf(ConnectException.class);
    }

    private static void awaitReload(DevCheckout dev, Supplier<String> response, String expected) throws IOException {
        long start = System.nanoTime();
        dev.awaitOutput(DevCheckout.RELOADED);
        assertThat(response.get()).contains(expected);
        System.out.printf("dev mode: \"%s\" is live after %.1f s%n", expected, (System.nanoTime() - start) / 1e9);
        await("no second reload")
                .during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(dev.output()).containsOnlyOnce("CWWKT0017I"));
        assertThat(dev.errors()).isEmpty();
    }
}
