package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Measures an append that gets 412, beside one that succeeds, and beside the last release. All work takes turns. */
class ConflictBenchmark {

    private static final int WARM_UP_S = Integer.getInteger("bench.warmUpSeconds", 240);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 7);
    private static final int ROUND_S = 2;

    private static final String PATH = "/api/v1/append";
    private static final String SUCCESS = "{\"stream\":\"account\",\"message\":\"" + "x".repeat(100) + "\"}";
    private static final String CONFLICT = SUCCESS.replace("}", ",\"expect\":{\"account\":null}}");

    private record Work(String name, String url, String body, int connections, List<Wrk.Result> results) {
        Wrk.Result run(int atOnce, int seconds) {
            Wrk.Result result = Wrk.post(url + PATH, atOnce, seconds, body);
            return CONFLICT.equals(body) ? result : result.withoutErrors();
        }
    }

    @Test
    void shouldMeasureConflicts() throws IOException {
        Map<String, String> optimizing = LibertyCluster.NO_OPTIONS;
        try (LibertyCluster old =
                        LibertyCluster.start("conflicts-old", 2, LibertyCluster.with(optimizing, LastRelease.build()));
                LibertyCluster present = LibertyCluster.start("conflicts", 2, optimizing)) {
            List<Work> all = new ArrayList<>();
            for (LibertyCluster cluster : List.of(old, present)) {
                assertThat(cluster.primary().client().post(PATH, SUCCESS).status())
                        .isEqualTo(200);
                assertThat(cluster.primary().client().post(PATH, CONFLICT).status())
                        .isEqualTo(412);
                String release = cluster == old ? ", last release" : ", this release";
                for (int connections : List.of(1, 64)) {
                    all.add(new Work(
                            "success" + release, cluster.primary().url(), SUCCESS, connections, new ArrayList<>()));
                    all.add(new Work(
                            "conflict" + release, cluster.primary().url(), CONFLICT, connections, new ArrayList<>()));
                }
            }
            all.forEach(work -> work.run(4, Math.max(1, WARM_UP_S / all.size())));
            for (int round = 0; round < ROUNDS; round++) {
                all.forEach(work -> work.results().add(work.run(work.connections(), ROUND_S)));
            }
            all.forEach(work -> say(
                    "%s, %d connections: %.0f/s, median %.2f ms; rounds: %s",
                    work.name(),
                    work.connections(),
                    median(work.results().stream()
                            .mapToDouble(Wrk.Result::requestsPerSecond)
                            .toArray()),
                    median(work.results().stream()
                            .mapToDouble(Wrk.Result::p50Ms)
                            .toArray()),
                    work.results().stream()
                            .map(result -> Math.round(result.requestsPerSecond()))
                            .toList()));
        }
    }
}
