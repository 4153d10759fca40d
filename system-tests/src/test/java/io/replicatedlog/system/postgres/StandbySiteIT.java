package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.faults.Network;
import io.replicatedlog.system.faults.Uplink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredSites;
import io.replicatedlog.system.fixture.SecuredSites.Member;
import io.replicatedlog.system.fixture.SecuredSites.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two sites of three nodes, with TLS and tokens and 100 ms apart, go through a drill, the loss of a site and the way back, while the
 * {@link SiteClients} run. Each test continues where the one before it has ended.
 */
@Timeout(900)
@Alone
@OutsidePrograms
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StandbySiteIT {

    private static final int NODES = 3;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final Map<String, String> SETTINGS = Map.of("REPLICATEDLOG_ERASE_PERIOD_MS", "1000");
    private static final int BULK_BYTES = 6_000_000;
    private static final String LAG = "replicatedlog_standby_lag_seconds";
    private static final String ERASED = "ada@example.org";

    private final List<AutoCloseable> started = new ArrayList<>();

    private Path folder;
    private List<Uplink> uplinks;
    private SecuredSites sites;
    private Site home;
    private Site away;
    private SiteClients clients;
    private String revokedToken;

    /** Clients that have last used a node of the site {@link #away}, and then make only committed reads. */
    private LogClient subscriber;

    private LogClient poller;

    /** The acknowledged messages that the takeover has lost, with their offsets. */
    private Map<String, Long> lost = Map.of();

    @BeforeAll
    @Timeout(900)
    void start(@TempDir Path temporary) throws IOException, GeneralSecurityException {
        assumeTrue(Files.exists(Path.of("clients/node/dist/index.js")), "needs .ci/clients");
        Optional<Network> network = Network.withDelays(2 * NODES);
        assumeTrue(network.isPresent(), "this machine allows network namespaces");
        folder = temporary;
        uplinks = started(network.orElseThrow()).uplinks();
        betweenSites((one, other) -> network.orElseThrow().roundTrip(one, other, ROUND_TRIP));
        List<Place> places = uplinks.stream()
                .map(uplink -> new Place(uplink.address(), uplink.launcher(), Map.of()))
                .toList();
        sites = started(
                new SecuredSites("sites", SETTINGS, places.subList(0, NODES), places.subList(NODES, 2 * NODES)));
        home = sites.home;
        away = sites.away;
        revokedToken = sites.tokens.named("leaked", "log-reader");

        Site startingEmpty = new Site(away.members().subList(0, NODES - 1));
        home.launch();
        startingEmpty.launch();
        home.awaitPrimary();
        startingEmpty.awaitFollowing();
        say("five nodes run");
    }

    @AfterAll
    void stop() {
        Closing.all(started.reversed());
    }

    @Test
    @Order(1)
    void shouldCopyOnlyTheRestAfterRestoringABackupOfTheStandby() throws IOException {
        Member empty = away.members().getFirst();
        Member restored = away.members().getLast();
        for (int i = 0; i < BULK_BYTES / 500_000; i++) {
            append("bulk", "x".repeat(500_000));
        }
        append("note", "before");
        soon().until(() -> committedAt(empty, "note"), List.of("before")::equals);
        Path backup = folder.resolve("standby.backup");
        runAt(empty.url(), "backup " + backup + " --level committed");
        append("note", "after");

        run("restore " + backup + " " + restored.node().data() + " --standby");
        restored.node().launch();
        restored.awaitFollowing();

        assertThat(committedAt(restored, "note")).containsExactly("before", "after");
        assertThat(runAt(restored.url(), "read bulk --level committed")).hasSizeGreaterThan(BULK_BYTES);
        assertThat(bytesFromOtherNodes(empty)).isGreaterThan(BULK_BYTES);
        assertThat(bytesFromOtherNodes(restored)).isLessThan(BULK_BYTES / 2);
        say("the sixth node has started from a backup, and copied only the rest");
    }

    @Test
    @Order(2)
    void shouldServeSearchesAndSubscriptionsAtTheStandby() throws IOException {
        clients = started(new SiteClients(sites, folder.resolve("archive") + "/"));
        clients.start();
        assertThat(clients.awaitAgreement()).isEmpty();

        soon().untilAsserted(
                        () -> assertThat(runAt(away.urls(), "read order-* --level committed --where eventId=node-1"))
                                .isEqualTo(SiteClients.order("node-1") + "\n"));
        try (LogClient standbyOnly = LogClient.builder(away.urls().split(","))
                .sslContext(sites.trust)
                .token(() -> sites.adminToken)
                .build()) {
            List<String> notes = subscribe(standbyOnly, "note");
            soon().until(() -> notes, List.of("before", "after")::equals);
            append("note", "live");
            soon().until(() -> notes, List.of("before", "after", "live")::equals);
        }
        assertThat(away.members()
                        .getFirst()
                        .admin()
                        .append("refused", "majority")
                        .problem())
                .endsWith("standby");
        say("all clients run, and the standby serves reads");
    }

    @Test
    @Order(3)
    void shouldLoseAndRepeatNothingInADrill() {
        append("person-1", ERASED);
        append("case-1", "evidence");
        run("erase person-1 --yes");
        run("rules add hold case-*");
        run("revoke leaked");

        switchTo(away, home);
        assertRulesApplyAt(away);
        subscriber = clientOfActiveSite();
        poller = clientOfActiveSite();
        switchTo(home, away);
    }

    @Test
    @Order(4)
    void shouldShowTheLagAndHoldUpOnlyErasuresWhileTheLinkIsCut() {
        String erased = "grace@example.org";
        append("person-2", erased);
        append("news", "before");
        soon().until(() -> away.nodes().stream().allMatch(node -> hasInFiles(node, erased)));
        List<String> subscribed = subscribe(subscriber, "news");
        soon().until(() -> subscribed, List.of("before")::equals);
        Bookmark polledUpTo = poller.feed("news")
                .read(Bookmark.START, 10, Level.COMMITTED)
                .toCompletableFuture()
                .join()
                .next();

        cutLink();
        try (Program erase = sites.command("erase person-2 --yes --wait").start()) {
            try {
                append("news", "after");
                soon().until(() -> home.nodes().stream().noneMatch(node -> hasInFiles(node, erased)));
                assertLagGrows();
                assertThat(clients.awaitAgreement()).isEmpty();
                soon().until(() -> subscribed, List.of("before", "after")::equals);
                assertThat(erase.isAlive()).as(erase::printed).isTrue();
                soon().untilAsserted(() -> assertThat(poll(polledUpTo).entries())
                        .as("long polls")
                        .map(FeedEvent.Entry::message)
                        .containsExactly("after"));
            } finally {
                healLink();
            }
            assertThat(erase.awaitStatus()).as(erase::printed).isZero();
        }
        assertThat(sites.nodes()).noneMatch(node -> hasInFiles(node, erased));
        away.awaitFollowing();
        say("a cut link has shown as lag, and has held up only erase --wait");
    }

    @Test
    @Order(5)
    void shouldLoseOnlyTheEntriesBeyondThePrintedFork() {
        away.awaitFollowing();
        cutLink();
        assertThat(clients.awaitAgreement()).isEmpty();
        home.nodes().forEach(LibertyNode::freeze);
        home.nodes().forEach(LibertyNode::kill);

        String preview = run("site takeover " + away.urls() + " --dry-run");
        long startNs = System.nanoTime();
        String printed = run("site takeover " + away.urls());
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        long fork = Long.parseLong(find("up to offset ([0-9]+)", printed).getFirst()) + 1;
        assertThat(preview).contains("up to offset " + (fork - 1) + ",");

        lost = clients.awaitAgreement();
        assertThat(lost.values()).allMatch(offset -> offset >= fork);
        assertThat(SiteClients.WRITERS)
                .as("the writers that have lost entries")
                .allMatch(writer -> lost.keySet().stream().anyMatch(message -> message.contains(writer)));
        assertThat(clients.losses).containsExactly(fork);
        assertRetriesAreStoredOnce();
        assertRulesApplyAt(away);
        say("the takeover took %d ms, and lost %d acknowledged appends from offset %d on", tookMs, lost.size(), fork);
    }

    @Test
    @Order(6)
    void shouldFenceTheOldSiteAndSaveWhatOnlyItHad() {
        healLink();
        home.launch();
        soon().atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(home.members())
                        .map(member -> member.site().getString("role", ""))
                        .containsOnly("FENCED"));
        assertThat(home.members())
                .map(member -> member.admin().append("refused", "majority").status())
                .containsOnly(503);
        assertThat(clients.awaitAgreement()).isEqualTo(lost);

        List<String> files = find("has saved (\\S+)", run("site rejoin " + home.urls()));

        assertThat(files).hasSize(NODES);
        assertThat(files.stream()
                        .flatMap(file -> run("read order-* --backup " + file).lines()))
                .containsAll(lost.keySet());
        home.awaitFollowing();
        say("the old site was fenced, has saved the lost appends, and is the standby");
    }

    @Test
    @Order(7)
    void shouldSwitchHome() {
        switchTo(home, away);

        assertRulesApplyAt(home);
        assertThat(clients.losses).hasSize(1);
        assertThat(run("status")).contains("Standby site: lag");
        List<String> orders = committedAt(home.awaitPrimary(), "order-1");
        for (Site site : List.of(home, away)) {
            soon().untilAsserted(() -> assertThat(site.members())
                    .allSatisfy(member ->
                            assertThat(committedAt(member, "order-1")).startsWith(orders.toArray(String[]::new))));
        }
    }

    private void switchTo(Site next, Site former) {
        next.awaitFollowing();
        String logId = former.awaitPrimary().admin().cluster().getString("logId");
        clients.takeLongestAppendMs();

        assertThat(run("site switch " + next.urls())).contains("now active with log " + logId);

        clients.awaitProgress();
        long pauseMs = clients.takeLongestAppendMs();
        assertThat(clients.awaitAgreement()).isEqualTo(lost);
        assertRetriesAreStoredOnce();
        former.awaitFollowing();
        say("a switch has lost nothing; the slowest append in Java took %d ms", pauseMs);
    }

    /** The first append of the Java writer was stored by the first site. */
    private void assertRetriesAreStoredOnce() {
        try (LogClient retrying = clients.connect()) {
            assertThat(SiteClients.append(retrying, "java-0"))
                    .isEqualTo(clients.acknowledged().get(SiteClients.order("java-0")));
        }
    }

    private void assertRulesApplyAt(Site site) {
        assertThat(site.members())
                .as("the revoked token")
                .map(member ->
                        member.admin().with(revokedToken).get("/api/v1/entries").status())
                .containsOnly(401);
        assertThat(embedded(sites.command("erase case-1 --yes")).output(1)).contains("hold");
        assertThat(runAt(site.urls(), "read case-1")).isEqualTo("evidence\n");
        assertThat(runAt(site.urls(), "read person-1")).doesNotContain(ERASED);
        soon().until(() -> site.nodes().stream().noneMatch(node -> hasInFiles(node, ERASED)));
    }

    private void assertLagGrows() {
        for (Member member : List.of(home.awaitPrimary(), away.members().getFirst())) {
            double before = Metrics.of(member.admin()).value(LAG);
            soon().pollInterval(Duration.ofSeconds(1))
                    .until(() -> Metrics.of(member.admin()).value(LAG), lag -> lag > before + 5 && lag < 600);
        }
        assertThat(Double.valueOf(
                        find("Standby site: lag ([0-9.]+) s", run("status")).getFirst()))
                .isGreaterThan(10);
        String atStandby = embedded(sites.command("status").with("REPLICATEDLOG_URL", away.urls()))
                .output(1);
        assertThat(Double.valueOf(
                        find("standby +[0-9]+ +([0-9.]+) s", atStandby).getFirst()))
                .isGreaterThan(10);
    }

    /** A client stays with the node that has answered last. */
    private LogClient clientOfActiveSite() {
        LogClient client = clients.connect();
        client.feed("news").readEnd(Level.LINEARIZABLE).toCompletableFuture().join();
        return client;
    }

    private FeedPage poll(Bookmark from) {
        return poller.feed("news")
                .poll(from, 10, Level.COMMITTED)
                .toCompletableFuture()
                .join();
    }

    private List<String> subscribe(LogClient client, String stream) {
        List<String> messages = new CopyOnWriteArrayList<>();
        Follower follower = client.feed(stream).follow(Bookmark.START, event -> {
            if (event instanceof FeedEvent.Entry entry) {
                messages.add(entry.message());
            }
        });
        started(follower);
        return messages;
    }

    private void append(String stream, String message) {
        Answer answer = home.awaitPrimary().admin().append(stream, message, "majority", 20_000);
        assertThat(answer.status()).as(answer::body).isEqualTo(200);
    }

    private List<String> committedAt(Member member, String stream) {
        return runAt(member.url(), "read " + stream + " --level committed")
                .lines()
                .toList();
    }

    private String run(String line) {
        return runAt(sites.urls(), line);
    }

    private String runAt(String urls, String line) {
        return embedded(sites.command(line).with("REPLICATEDLOG_URL", urls)).output();
    }

    /** The clients still reach every node. */
    private void cutLink() {
        betweenSites((one, other) -> {
            one.loseAllFrom(other);
            other.loseAllFrom(one);
        });
    }

    private void healLink() {
        uplinks.forEach(Uplink::heal);
    }

    private void betweenSites(BiConsumer<Uplink, Uplink> action) {
        uplinks.subList(0, NODES)
                .forEach(one -> uplinks.subList(NODES, 2 * NODES).forEach(other -> action.accept(one, other)));
    }

    private static long bytesFromOtherNodes(Member member) throws IOException {
        String devices = Files.readString(Path.of("/proc/" + member.node().pid() + "/net/dev"));
        return Long.parseLong(find("uplink: *([0-9]+)", devices).getFirst());
    }

    private static boolean hasInFiles(LibertyNode node, String text) {
        return Command.succeeds("grep", "-rqF", text, node.data().toString());
    }

    /** The first group of each match; fails without one. */
    private static List<String> find(String regex, String text) {
        Pattern pattern = Pattern.compile(regex);
        assertThat(text).containsPattern(pattern);
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private <T extends AutoCloseable> T started(T one) {
        started.add(one);
        return one;
    }

    private static void say(String format, Object... values) {
        System.out.println("sites: " + format.formatted(values));
    }
}
