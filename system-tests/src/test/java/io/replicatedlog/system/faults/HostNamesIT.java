package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.ChannelUse;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes with TLS and tokens that call each other by host name. Their certificates contain no IP address. Each name leads to
 * a relay, so that a test can move a node or end its connections.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class HostNamesIT {

    private static final List<String> HOSTS = List.of("n1.test", "n2.test", "n3.test");
    private static final String REFUSING = "127.0.0.9";
    private static final Duration SOON = Duration.ofSeconds(20);

    private final List<FaultyLink> relays = new ArrayList<>();
    private SecuredCluster cluster;
    private NameServer dns;

    @BeforeEach
    void prepare() throws IOException, GeneralSecurityException {
        cluster = new SecuredCluster("host-names", Map.of(), HOSTS);
        dns = new NameServer(cluster.stores.directory());
        cluster.members.forEach(member -> member.node().configure(dns.environment()));
        moveNodesTo("127.0.0.20");
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            Closing.all(List.<AutoCloseable>of(cluster, dns, () -> Closing.all(relays)));
        }
    }

    @ParameterizedTest(name = "lookups hang: {0}")
    @ValueSource(booleans = {false, true})
    void shouldReplicateForwardAndFailOverWithoutDns(boolean hangs) {
        cluster.start();
        Member first = cluster.awaitPrimary();
        List<Member> survivors = others(first);

        if (hangs) {
            dns.hang();
        } else {
            dns.fail();
        }
        // Longer than a lookup hangs, and than the JDK remembers one.
        await().during(Duration.ofSeconds(7))
                .atMost(SOON)
                .pollInSameThread()
                .failFast(() -> cluster.members.forEach(member -> assertServes(member, 3)))
                .until(() -> true);
        relays.forEach(FaultyLink::reset);
        awaitAllServe(cluster.members);
        ChannelUse.awaitChannels(cluster.awaitPrimary().admin(), 3);

        first.node().kill();
        awaitAllServe(survivors);

        first.node().launch();
        String survivor = host(survivors.get(0));
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(first.node().logSinceStart())
                        .containsPattern("DNS lookup of " + survivor + " .*has no address for it"));

        dns.heal();
        cluster.start();
        for (Member member : survivors) {
            for (Member other : others(member)) {
                String lookup = "DNS lookup of " + host(other);
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(member.node().log()).containsOnlyOnce(lookup + " works again"));
                assertThat(member.node().log().lines().filter(line -> line.contains(lookup)))
                        .hasSize(2)
                        .anyMatch(line -> line.contains("keeps using 127.0.0.20"));
            }
        }
    }

    @Test
    void shouldFindAChangedAddressAndSkipOneThatRefuses() {
        cluster.start();

        moveNodesTo("127.0.0.21");
        awaitAllServe(cluster.members);

        HOSTS.forEach(host -> dns.set(host, REFUSING, "127.0.0.21"));
        await().during(Duration.ofSeconds(5))
                .atMost(SOON)
                .pollInSameThread()
                .failFast(() -> cluster.members.forEach(member -> assertServes(member, 3)))
                .until(() -> true);

        Member first = cluster.awaitPrimary();
        first.node().kill();
        awaitAllServe(others(first));
    }

    private void moveNodesTo(String address) {
        Closing.all(relays);
        relays.clear();
        for (Member member : cluster.members) {
            relays.add(new FaultyLink("http://127.0.0.1:" + member.port(), address, member.port()));
            dns.set(host(member), address);
        }
    }

    private static void awaitAllServe(List<Member> running) {
        await().atMost(SOON).untilAsserted(() -> running.forEach(member -> assertServes(member, running.size())));
    }

    /** A secondary forwards the append and the request for consumers, and asks the primary before the read. */
    private static void assertServes(Member member, int w) {
        long startNs = System.nanoTime();
        LogClient client = member.admin();
        assertThat(List.of(
                        client.append("by name", w, 3_000),
                        client.get("/api/v1/consumers"),
                        client.get("/api/v1/entries?level=linearizable&limit=1")))
                .allSatisfy(
                        answer -> assertThat(answer.status()).as(answer.body()).isEqualTo(200));
        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isLessThan(Duration.ofSeconds(4));
    }

    private List<Member> others(Member member) {
        return cluster.members.stream().filter(other -> !other.equals(member)).toList();
    }

    private String host(Member member) {
        return HOSTS.get(cluster.members.indexOf(member));
    }
}
