package io.replicatedlog.system.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code clients/scenarios.txt} with each client. {@code .ci/clients} prepares those of Python and Node. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@OutsidePrograms
@Gate
class ClientScenariosIT {

    private static final String PYTHON = "env PYTHONPATH=clients/python/src PYTHONUTF8=1 " + Program.python() + " -B ";
    private static final Map<String, String> COMMANDS = Map.of(
            "python", PYTHON + "clients/python/tests/driver.py",
            "asyncio", PYTHON + "clients/python/tests/driver.py async",
            "node", "node clients/node/test/driver.js");

    private static final Map<String, DriverProcess> DRIVERS = new HashMap<>();
    private static LibertyCluster cluster;

    @BeforeAll
    static void connect(LibertyCluster shared) {
        cluster = shared;
    }

    @AfterAll
    static void endDrivers() {
        DRIVERS.values().forEach(DriverProcess::close);
        DRIVERS.clear();
    }

    static Stream<Arguments> scenarios() throws IOException {
        return ScenarioRun.read(Path.of("clients/scenarios.txt"))
                .flatMap(scenario ->
                        Stream.of("java", "python", "asyncio", "node").map(client -> Arguments.of(client, scenario)));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void shouldEndWithTheSameLog(String client, List<String> steps) throws IOException {
        assumeTrue(isInstalled(client), "needs .ci/clients");
        new ScenarioRun(cluster, line -> call(client, line)).run(steps);
    }

    private static boolean isInstalled(String client) {
        return DRIVERS.containsKey(client)
                || "java".equals(client)
                || ("node".equals(client)
                        ? Files.exists(Path.of("clients/node/dist/index.js"))
                        : Command.succeeds(Program.python(), "-c", "import httpx"));
    }

    private static String call(String client, String line) {
        return "java".equals(client)
                ? JavaDriver.call(line)
                : DRIVERS.computeIfAbsent(
                                client,
                                any -> new DriverProcess(
                                        client, List.of(COMMANDS.get(client).split(" "))))
                        .call(line);
    }
}
