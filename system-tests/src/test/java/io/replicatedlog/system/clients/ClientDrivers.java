package io.replicatedlog.system.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** The driver of each client. {@code .ci/clients} prepares those of Python and Node. */
final class ClientDrivers implements AutoCloseable {

    private static final String PYTHON = "env PYTHONPATH=clients/python/src PYTHONUTF8=1 " + Program.python() + " -B ";
    private static final Map<String, String> COMMANDS = Map.of(
            "python", PYTHON + "clients/python/tests/driver.py",
            "asyncio", PYTHON + "clients/python/tests/driver.py async",
            "node", "node clients/node/test/driver.js");

    private final Map<String, DriverProcess> processes = new HashMap<>();

    /** Each client with each scenario that restores the log, or with each other one. */
    static Stream<Arguments> scenarios(boolean withRestore) throws IOException {
        return ScenarioRun.read(Path.of("clients/scenarios.txt"))
                .filter(scenario -> scenario.getPayload().stream().anyMatch(step -> step.matches("(.* )?restore( .*)?"))
                        == withRestore)
                .flatMap(scenario ->
                        Stream.of("java", "python", "asyncio", "node").map(client -> Arguments.of(client, scenario)));
    }

    /** Skips the test if the client is not built. */
    UnaryOperator<String> of(String client) {
        if ("java".equals(client)) {
            return JavaDriver::call;
        }
        assumeTrue(processes.containsKey(client) || isInstalled(client), "needs .ci/clients");
        return processes.computeIfAbsent(
                client,
                any -> new DriverProcess(client, List.of(COMMANDS.get(client).split(" "))))::call;
    }

    private static boolean isInstalled(String client) {
        return "node".equals(client)
                ? Files.exists(Path.of("clients/node/dist/index.js"))
                : Command.succeeds(Program.python(), "-c", "import httpx");
    }

    @Override
    public void close() {
        processes.values().forEach(DriverProcess::close);
        processes.clear();
    }
}
