package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.NumberReader;
import io.replicatedlog.system.fixture.NumberWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One Java client appends numbers and another one follows them, while the primary is frozen, transfers its leadership, and is killed:
 * {@code -Dclient.rounds=20} for twenty times each.
 */
@Alone
class ClientIT {

    private static final int ROUNDS = Integer.getInteger("client.rounds", 1);
    private static final Duration SOON = Duration.ofSeconds(60);

    /** The count of numbers that must be acknowledged between two faults. */
    private static final int PROGRESS = 1_000;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void shouldAppendAndFollowEachNumberOnceWhilePrimariesFail() {
        NumberReader reader = new NumberReader();
        Queue<CompletableFuture<Appended>> refusals = new ConcurrentLinkedQueue<>();
        try (LibertyCluster cluster = LibertyCluster.start("client", 2, Map.of());
                LogClient appending = client(cluster);
                LogClient following = client(cluster);
                NumberWriter writer = NumberWriter.start(number -> append(appending, number, refusals))) {
            following.feed().follow(Bookmark.START).subscribe(reader);
            awaitProgress(writer);
            for (int round = 0; round < ROUNDS; round++) {
                cluster.restart();
                LibertyNode frozen = awaitHealthyLeader(cluster);
                frozen.freeze();
                awaitProgress(writer);
                frozen.thaw();

                transferLeadership(awaitHealthyLeader(cluster), cluster);
                awaitProgress(writer);

                awaitHealthyLeader(cluster).kill();
                awaitProgress(writer);
            }

            long count = writer.stop();
            await().atMost(SOON)
                    .until(() -> reader.count() == count || reader.surprise().isPresent());
            assertThat(reader.surprise()).isEmpty();
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(cluster.nodes())
                            .filteredOn(LibertyNode::isRunning)
                            .extracting(node -> node.client().end())
                            .containsExactly(count, count));
            assertThat(refusals).isNotEmpty().allMatch(CompletableFuture::isCompletedExceptionally);
            assertKeysShareRequests(cluster.awaitLeader());
        }
    }

    /** Mixes all kinds of appends, and adds some whose condition fails. */
    private static CompletionStage<Appended> append(
            LogClient log, String number, Queue<CompletableFuture<Appended>> refusals) {
        AppendOptions options = new AppendOptions();
        long value = Long.parseLong(number);
        if (value % 100 == 50) {
            refusals.add(log.stream("first-2")
                    .append("again", options.expectedEmpty())
                    .toCompletableFuture());
        }
        return switch ((int) (value % 10)) {
            case 1, 7 -> log.append(number, options.key("key\\" + number));
            case 2 -> log.stream("first-" + number).append(number, options.expectedEmpty());
            case 3 -> log.appendAll(new AtomicAppend().add("atomic", number));
            case 4 -> log.stream("plain").append(number);
            default -> log.append(number);
        };
    }

    /** The client falls back to single requests silently. It asks for the token once for each request. */
    private static void assertKeysShareRequests(LibertyNode node) {
        AtomicInteger requests = new AtomicInteger();
        try (LogClient log = LogClient.builder(node.url())
                .token(() -> {
                    requests.incrementAndGet();
                    return null;
                })
                .build()) {
            IntStream.range(0, 1_000)
                    .mapToObj(i -> log.append("m", new AppendOptions().key("shared-" + i))
                            .toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        assertThat(requests).hasValueLessThan(500);
    }

    private static LogClient client(LibertyCluster cluster) {
        String[] nodes = cluster.nodes().stream().map(LibertyNode::url).toArray(String[]::new);
        return LogClient.builder(nodes).answerTimeout(Duration.ofSeconds(2)).build();
    }

    private static void awaitProgress(NumberWriter writer) {
        long before = writer.answered();
        await("appends are acknowledged").atMost(SOON).until(() -> writer.answered() >= before + PROGRESS);
    }

    /** Waits until all nodes are healthy, so that the next fault does not hit a majority. */
    private static LibertyNode awaitHealthyLeader(LibertyCluster cluster) {
        await("all secondaries follow the primary")
                .atMost(SOON)
                .until(() -> cluster.leader()
                        .filter(leader -> leader.client()
                                .leadsAll(seen ->
                                        "HEALTHY".equals(seen.get("health")) && (Long) seen.get("lag") < PROGRESS))
                        .isPresent());
        return cluster.awaitLeader();
    }

    private static void transferLeadership(LibertyNode leader, LibertyCluster cluster) {
        LibertyNode next = cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        assertThat(next.client().promote(next.url()).status()).isEqualTo(200);
    }
}
