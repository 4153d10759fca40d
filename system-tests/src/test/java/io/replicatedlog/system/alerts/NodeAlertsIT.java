package io.replicatedlog.system.alerts;

import static io.replicatedlog.system.alerts.Prometheus.label;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.faults.NodeDisk;
import io.replicatedlog.system.faults.SlowDisk;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Pause;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Faults of disks, processes and settings raise their alerts. {@link Timeline} says how the real samples are laid out over time.
 *
 * <p>The tests that leave the cluster changed come last.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
@OutsidePrograms
class NodeAlertsIT {

    private static final int LATE = Order.DEFAULT + 1;
    private static final String MAJORITY = "majority";
    private static final String ALL = "all";

    @RegisterExtension
    static final Prometheus PROMETHEUS = new Prometheus();

    private static final List<AutoCloseable> OPENED = new ArrayList<>();
    private static final Map<LibertyNode, NodeDisk> SPACE = new HashMap<>();
    private static final Map<LibertyNode, SlowDisk> SPEED = new HashMap<>();

    private static LibertyCluster cluster;

    private LibertyNode primary;
    private LibertyNode secondary;
    private LibertyNode third;
    private Scrape healthy;

    @BeforeAll
    static void prepare() {
        List<NodeDisk> space = new ArrayList<>();
        List<SlowDisk> speed = new ArrayList<>();
        List<LibertyNode.Place> places = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Path mountPoint = Path.of("target", "system-tests", "node-alerts-disk-" + i);
            space.add(open(NodeDisk.mount(mountPoint.toAbsolutePath()), "mounts"));
            speed.add(open(SlowDisk.create(), "slow disks"));
            places.add(new LibertyNode.Place(
                    LibertyNode.Place.LOOPBACK.host(),
                    speed.get(i).launcher(),
                    space.get(i).environment()));
        }
        Map<String, String> settings = Map.of(
                "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "2000",
                "REPLICATEDLOG_SCRUB_PERIOD_MS", "5000",
                "REPLICATEDLOG_ERASE_PERIOD_MS", "500");
        cluster = LibertyCluster.prepare("node-alerts", settings, places, UnaryOperator.identity());
        OPENED.addFirst(cluster);
        for (int i = 0; i < 3; i++) {
            LibertyNode node = cluster.nodes().get(i);
            SPACE.put(node, space.get(i));
            SPEED.put(node, speed.get(i));
            PROMETHEUS.watch(node.url(), node.client());
        }
    }

    private static <T extends AutoCloseable> T open(Optional<T> fault, String what) {
        assumeTrue(fault.isPresent(), "this machine allows " + what);
        OPENED.add(fault.orElseThrow());
        return fault.orElseThrow();
    }

    @AfterAll
    static void stop() {
        Closing.all(OPENED);
    }

    @BeforeEach
    void heal() {
        SPACE.values().forEach(NodeDisk::heal);
        SPEED.values().forEach(SlowDisk::heal);
        cluster.heal();
        soon().until(() ->
                cluster.awaitLeader().client().append("healed", ALL, 5_000).status() == 200);
        soon().until(() -> PROMETHEUS.scrape().sum("replicatedlog_stream_index_failing") == 0);
        primary = cluster.awaitLeader();
        secondary = others(primary).getFirst();
        third = others(primary).getLast();
        healthy = PROMETHEUS.scrape();
    }

    @Test
    @Order(1)
    @Raises("DiskRots")
    void shouldAlertOnAFlippedBit() {
        append(1, 100_000, ALL);

        BitFlip.in(secondary.segments().getFirst(), 50_000);

        soon().until(() -> secondary.repairs() > 0);
        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(healthy), "DiskRots", ofMinutes(2), instance(secondary));
    }

    /** The disks have 16 GiB, and get about 1 MB a second. */
    @Test
    @Raises("DiskFillsUp")
    void shouldAlertOnADiskThatFillsUp() {
        Timeline timeline = PROMETHEUS.observe(healthy, () -> {
            for (int i = 0; i < 4; i++) {
                append(1, 1_000_000, ALL);
                Pause.ofMs(700);
            }
        });

        PROMETHEUS.assertFires(timeline, "DiskFillsUp", ofHours(4), instance(primary));
    }

    /** All disks fill up, because they hold the same log. A single rejection must be enough for the first alert. */
    @ParameterizedTest
    @EnumSource
    @Order(2)
    @Raises({"DiskFull", "AppendsRefused"})
    void shouldAlertOnAppendsThatAFullDiskRejects(Endpoint endpoint) {
        fillBothSecondaries();
        SPACE.get(primary).fill();
        soon().until(primary::leads);

        for (LibertyNode called : List.of(primary, secondary)) {
            Scrape before = PROMETHEUS.scrape();
            Runnable append =
                    () -> assertThat(endpoint.append(called.client(), "no room").body())
                            .contains("free disk space");

            append.run();

            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(before), "DiskFull", ofMinutes(3));
            PROMETHEUS.assertFires(
                    PROMETHEUS.observe(before, append),
                    "AppendsRefused",
                    ofMinutes(7),
                    instance(called),
                    label("status", "507"));
        }
    }

    @Test
    @Raises("ReadOnly")
    void shouldAlertOnSecondariesThatAreBothFull() {
        fillBothSecondaries();

        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "ReadOnly", ofMinutes(3));
    }

    private void fillBothSecondaries() {
        others(primary).forEach(node -> SPACE.get(node).fill());
        soon().until(primary.client()::mode, "READ_ONLY"::equals);
    }

    @Test
    @Raises("SecondaryFallsBehind")
    void shouldAlertOnASecondaryThatStoresNothing() {
        SPACE.get(secondary).fill();
        Runnable load = () -> succeeds(primary.client().post("/api/v1/append", LogClient.bulk("m", 10_000, MAJORITY)));

        Timeline timeline = PROMETHEUS.observe(healthy, load);

        PROMETHEUS.assertFires(timeline, "SecondaryFallsBehind", ofMinutes(8), label("secondary", secondary.url()));
    }

    /** The node has room for new entries, but neither for a copy of its file nor for its index. */
    @Test
    @Raises({"ErasureStuck", "StreamIndexFailing"})
    void shouldAlertOnADiskThatIsNearlyFull() {
        succeeds(primary.client().append("customer-1", "secret", ALL, 30_000));
        append(24, 1_000_000, ALL);
        SPACE.get(secondary).leaveFree(16 << 20);

        long erasure = succeeds(primary.client().post("/api/v1/erase", "{\"streams\":\"customer-1\"}"))
                .offset();
        fillTheBufferOfTheIndex("order");

        PROMETHEUS.awaitAbove(erasure, "replicatedlog_erased_before_offset", instance(third));
        soon().until(() -> secondary.log().contains("Cannot use the index of streams"));
        Timeline timeline = PROMETHEUS.observe(healthy);
        PROMETHEUS.assertFires(timeline, "ErasureStuck", ofMinutes(28), instance(secondary));
        PROMETHEUS.assertFires(timeline, "StreamIndexFailing", ofMinutes(7), instance(secondary));
    }

    @Test
    @Raises("PrimaryIndexFailing")
    void shouldAlertIfNoNodeCanSaveItsIndex() {
        SPACE.values().forEach(disk -> disk.leaveFree(16 << 20));

        fillTheBufferOfTheIndex("invoice");

        PROMETHEUS.awaitAbove(0, "replicatedlog_stream_index_failing", instance(primary));
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "PrimaryIndexFailing", ofMinutes(3), instance(primary));
        assertThat(primary.client().cluster().getBoolean("indexFails")).isTrue();
    }

    private void fillTheBufferOfTheIndex(String prefix) {
        succeeds(primary.client()
                .post(
                        "/api/v1/append",
                        IntStream.range(0, 10_000) // as many as the index buffers
                                .mapToObj(number ->
                                        "{\"stream\":\"%s-%d\",\"message\":\"placed\"}".formatted(prefix, number))
                                .collect(joining(",", "{\"w\":3,\"entries\":[", "]}"))));
    }

    @Test
    @Raises("SlowForces")
    void shouldAlertOnSlowDisksAtAllNodes() {
        SPEED.values().forEach(disk -> disk.delay(ofMillis(300)));

        Timeline timeline = PROMETHEUS.observe(healthy, () -> append(5, 10, ALL));

        PROMETHEUS.assertFires(timeline, "SlowForces", ofMinutes(13), instance(primary));
    }

    @Test
    @Order(3)
    @Raises("NodeSlow")
    void shouldAlertOnOneSlowDisk() {
        String[] labels = {label("member", secondary.url()), label("cause", "disk")};
        SPEED.get(secondary).delay(ofMillis(300));

        soon().until(() -> {
            append(1, 10, ALL);
            return PROMETHEUS.scrape().sum("replicatedlog_slow_node", labels) > 0;
        });

        PROMETHEUS.assertFires(
                PROMETHEUS.observe(healthy, () -> append(10, 10, ALL)), "NodeSlow", ofMinutes(7), labels);
    }

    @Test
    @Raises("CommitsNothing")
    void shouldAlertOnEntriesThatNoSecondaryStores() {
        others(primary).forEach(node -> SPEED.get(node).stall(ofMinutes(2)));

        assertThat(primary.client().append("waits", MAJORITY, 100).status()).isEqualTo(202);

        PROMETHEUS.awaitAbove(0, "replicatedlog_stalled_seconds");
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "CommitsNothing", ofMinutes(3));
    }

    @Test
    @Raises("TwoLeadInOneEpoch")
    void shouldAlertOnAPrimaryThatIsScrapedTwice() {
        PROMETHEUS.watch("load-balancer", primary.client());
        try {
            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(healthy), "TwoLeadInOneEpoch", ofMinutes(3));
        } finally {
            PROMETHEUS.forget("load-balancer");
        }
    }

    @Test
    @Order(LATE)
    @Raises("LeadershipUnstable")
    void shouldAlertOnPrimariesThatPauseAgainAndAgain() {
        for (int pause = 0; pause < 7; pause++) {
            LibertyNode paused = cluster.awaitLeader();
            paused.freeze();
            soon().until(() -> others(paused).stream().anyMatch(LibertyNode::leads));
            paused.thaw();
            soon().until(() -> !paused.leads());
            cluster.awaitAllCaughtUp();
        }

        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(healthy), "LeadershipUnstable", ofMinutes(2));
    }

    @Test
    @Raises("RuleChangeWaiting")
    void shouldAlertOnAChangeOfTheRulesThatWaits() {
        long change = primary.client()
                .post("/api/v1/rules", "{\"add\":[\"retention 1y\"]}")
                .offset();
        PROMETHEUS.awaitAbove(0, "replicatedlog_waiting_rule_changes");

        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "RuleChangeWaiting", ofMinutes(2));

        assertThat(primary.client()
                        .post("/api/v1/rules", "{\"cancel\":" + change + "}")
                        .status())
                .isEqualTo(200);
    }

    /** The third node returns alone, and with a setting that the others lack. */
    @Test
    @Order(LATE + 1)
    @Raises({"NodeDown", "SecondaryDown", "OneFailureFromReadOnly", "ReadOnly", "NobodyLeads", "RulesDiffer"})
    void shouldAlertOnNodesThatCrashOneAfterTheOther() {
        third.kill();
        soon().until(() -> !primary.client().leadsAll(seen -> !"UNHEALTHY".equals(seen.get("health"))));
        Timeline oneDown = PROMETHEUS.observe(healthy);
        PROMETHEUS.assertFires(oneDown, "NodeDown", ofMinutes(4), instance(third));
        PROMETHEUS.assertFires(oneDown, "SecondaryDown", ofMinutes(4), label("secondary", third.url()));
        PROMETHEUS.assertFires(oneDown, "OneFailureFromReadOnly", ofMinutes(12));

        secondary.kill();
        soon().until(primary.client()::mode, "READ_ONLY"::equals);
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "ReadOnly", ofMinutes(3));

        primary.kill();
        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(healthy), "NobodyLeads", ofMinutes(3));

        third.configure(Map.of("REPLICATEDLOG_PROTECT", "audit-*"));
        third.launch().awaitReady();
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "NobodyLeads", ofMinutes(3));

        cluster.heal();
        PROMETHEUS.awaitAbove(0, "replicatedlog_secondary_other_rules");
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "RulesDiffer", ofMinutes(12));
    }

    /** Two nodes continue without entries that the secondary has committed: one has missed them, and one gets an old snapshot. */
    @Test
    @Order(LATE + 2)
    @Raises("NodeDiverged")
    void shouldAlertOnASnapshotRollback() {
        third.kill();
        primary.freeze();
        Path snapshot = primary.copyData();
        primary.thaw();
        soon().until(() -> primary.client().append("lost", MAJORITY, 5_000).status() == 200);
        append(20, 10, MAJORITY);
        PROMETHEUS.awaitAbove(primary.client().end() - 1, "replicatedlog_committed", instance(secondary));
        secondary.kill();
        primary.kill();

        primary.restore(snapshot);
        Stream.of(primary.launch(), third.launch()).forEach(LibertyNode::awaitReady);
        soon().until(() -> primary.client().append("other", MAJORITY, 1_000).status() == 200);
        secondary.launch();

        PROMETHEUS.awaitAbove(0, "replicatedlog_diverged");
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "NodeDiverged", ofMinutes(2), instance(secondary));
    }

    private void append(int messages, int bytes, String w) {
        for (int i = 0; i < messages; i++) {
            succeeds(primary.client().append("x".repeat(bytes), w, 30_000));
        }
    }

    private static Answer succeeds(Answer response) {
        assertThat(response.status()).as(response::body).isEqualTo(200);
        return response;
    }

    private static List<LibertyNode> others(LibertyNode one) {
        return cluster.nodes().stream().filter(node -> !node.equals(one)).toList();
    }

    private static String instance(LibertyNode node) {
        return label("instance", node.url());
    }

    private static ConditionFactory soon() {
        return await().atMost(ofMinutes(1)).pollInSameThread().pollInterval(ofMillis(250));
    }
}
