package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleasedPackages;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The recorded clients of the last release pass that release's scenarios and examples, with the present nodes. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(Lifecycle.PER_CLASS)
@OutsidePrograms
class ReleasedClientsIT {

    private final Map<String, DriverProcess> drivers = new HashMap<>();

    private LibertyCluster cluster;
    private Path folder;
    private ReleasedPackages packages;

    @BeforeAll
    void startDrivers(LibertyCluster shared, @TempDir Path empty) throws IOException {
        cluster = shared;
        folder = empty;
        packages = ReleasedPackages.unpack(folder);
        Command.run("tar", "xzf", Release.last().file("scenarios.tar.gz").toString(), "-C", folder.toString());
        String python = folder + "/clients/python/tests/driver.py";
        Map.of(
                        "java", javaDriver(),
                        "python", packages.python(python),
                        "asyncio", packages.python(python, "async"),
                        "node", packages.node(folder.resolve("clients/node/test/driver.js")))
                .forEach((client, command) -> drivers.put(client, new DriverProcess("released-" + client, command)));
    }

    /** The recorded driver comes first on the class path, and so replaces the present one. */
    private List<String> javaDriver() {
        String classes = folder + "/classes";
        String source = folder + "/system-tests/src/test/java/io/replicatedlog/system/clients/JavaDriver.java";
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes, "-cp", packages.classPath(), source))
                .isZero();
        return List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + packages.classPath(),
                DriverProcess.class.getName());
    }

    @AfterAll
    void endDrivers() {
        drivers.values().forEach(DriverProcess::close);
    }

    Stream<Arguments> scenarios() throws IOException {
        return ScenarioRun.read(folder.resolve("clients/scenarios.txt"))
                .flatMap(scenario -> drivers.keySet().stream().sorted().map(client -> Arguments.of(client, scenario)));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void shouldEndWithTheSameLog(String client, List<String> steps) throws IOException {
        new ScenarioRun(cluster, drivers.get(client)::call).run(steps);
    }

    @Test
    void shouldStartThePresentJarWithTheFixtureForPytest() {
        assertThat(withTheJar(packages.python("-m", "pytest", "-q", "examples/shipping/python")))
                .contains("2 passed");
    }

    @Test
    void shouldStartThePresentJarWithTheHooksForNode() throws IOException {
        assertThat(withTheJar(packages.node(folder.resolve("examples/shipping/node/shipping.test.js"))))
                .contains("pass 1");
    }

    private String withTheJar(List<String> command) {
        return new Program(command.toArray(String[]::new))
                .in(folder)
                .with(
                        "REPLICATEDLOG_JAR",
                        Path.of("target/replicated-log.jar").toAbsolutePath().toString())
                .output();
    }
}
