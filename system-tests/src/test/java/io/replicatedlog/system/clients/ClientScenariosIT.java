package io.replicatedlog.system.clients;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code clients/scenarios.txt} with each client, except the scenarios of {@link RestoreScenariosIT}. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@OutsidePrograms
@Gate
class ClientScenariosIT {

    @AutoClose
    private static final ClientDrivers DRIVERS = new ClientDrivers();

    static Stream<Arguments> scenarios() throws IOException {
        return ClientDrivers.scenarios(false);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void shouldEndWithTheSameLog(String client, List<String> steps, LibertyCluster cluster) throws IOException {
        new ScenarioRun(cluster, DRIVERS.of(client)).run(steps);
    }
}
