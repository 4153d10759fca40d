package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./cluster dev}: a primary in dev mode, with two secondaries. */
@Alone
class DevClusterIT {

    private static final int BASE_PORT = 27_080;

    private final LogClient primary = node(0);
    private final List<LogClient> secondaries = List.of(node(1), node(2));

    @Test
    void shouldKeepItsPrimaryThroughABreakpointAndAReload(@TempDir Path folder) throws Exception {
        int debugPort = LibertyCluster.freePort();
        try (DevCheckout dev = new DevCheckout(
                folder,
                Map.of("BASE_PORT", Integer.toString(BASE_PORT)),
                "bash",
                "cluster",
                "dev",
                "-B",
                "-ntp",
                "-DdebugPort=" + debugPort)) {
            dev.awaitOutput(DevCheckout.READY);
            appendToAll("before");
            Object epoch = primary.cluster().get("epoch");

            VirtualMachine debugged = attach(debugPort);
            debugged.suspend();
            Pause.ofMs(30_000);
            assertThat(secondaries)
                    .allSatisfy(node -> assertThat(node.cluster().get("epoch")).isEqualTo(epoch));
            debugged.dispose();
            appendToAll("after the breakpoint");

            dev.save("src/main/java/io/replicatedlog/api/PlatformProblem.java", "No such path", "Saved");
            dev.awaitOutput(DevCheckout.RELOADED);
            appendToAll("after the reload");
            assertThat(secondaries)
                    .allSatisfy(node -> assertThat(node.messages())
                            .containsExactly("before", "after the breakpoint", "after the reload"));

            dev.quit();
            assertThat(secondaries).noneMatch(LogClient::isReady);
        }
    }

    private void appendToAll(String message) {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        "PRIMARY".equals(primary.cluster().getString("role")) && "READ_WRITE".equals(primary.mode()));
        assertThat(primary.append(message, 3).status()).isEqualTo(200);
    }

    private static VirtualMachine attach(int port) throws Exception {
        AttachingConnector socket = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(one -> one.name().endsWith("SocketAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = socket.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(Integer.toString(port));
        return socket.attach(arguments);
    }

    private static LogClient node(int number) {
        return new LogClient("http://127.0.0.1:" + (BASE_PORT + number));
    }
}
