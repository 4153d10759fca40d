package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes with TLS and tokens, behind firewalls that forget a connection after 10 s of silence and tell neither side. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class FirewallBetweenNodesIT {

    private static final Duration FORGETS_AFTER = Duration.ofSeconds(10);
    private static final long SILENCE_MS = 15_000;
    private static final String LARGE = "x".repeat(40_000);

    private static final Map<Member, FaultyLink> FIREWALLS = new LinkedHashMap<>();

    private static SecuredCluster cluster;

    /** Heartbeats are so rare that their connections idle too. */
    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = new SecuredCluster("firewall", Map.of("HEALTHCHECK_PERIOD_MILLISECOND", "11000"));
        cluster.members.forEach(member -> FIREWALLS.put(member, new FaultyLink(member.url())));
        FIREWALLS.values().forEach(firewall -> firewall.forgetAfter(FORGETS_AFTER));
        String nodes = cluster.members.stream().map(FirewallBetweenNodesIT::url).collect(Collectors.joining(","));
        cluster.members.forEach(member -> member.node()
                .configure(Map.of("REPLICATEDLOG_NODES", nodes, "REPLICATEDLOG_ADVERTISED_URL", url(member))));
        cluster.start();
    }

    @AfterAll
    static void stop() {
        FIREWALLS.values().forEach(FaultyLink::close);
        cluster.close();
    }

    @Test
    void shouldReplicateForwardAndReadAfterASilence() {
        Member primary = cluster.awaitPrimary();
        appendAndReadAtEachNode(primary);
        double epoch = epoch(primary);
        int logged = primary.node().log().length();

        Pause.ofMs(SILENCE_MS);
        appendAndReadAtEachNode(primary);

        assertThat(cluster.members)
                .allSatisfy(member -> assertThat(epoch(member)).isEqualTo(epoch));
        assertThat(primary.node().log().substring(logged)).doesNotContain("is SUSPECTED", "failed, next in");
    }

    @Test
    void shouldForwardACommandAndVoteAfterASilence() {
        Member first = cluster.awaitPrimary();
        Member second = others(first).get(0);
        handOverTo(second);
        handOverTo(first);
        double elections = elections(second);

        Pause.ofMs(SILENCE_MS);
        handOverTo(second);

        assertThat(elections(second)).isEqualTo(elections + 1);
    }

    private static void appendAndReadAtEachNode(Member primary) {
        assertSucceeded(primary.admin().append(LARGE, 3, 5_000));
        for (Member secondary : others(primary)) {
            assertSucceeded(secondary.admin().get("/api/v1/entries?level=linearizable&limit=1"));
            assertSucceeded(secondary.admin().append("forwarded", 3, 5_000));
        }
    }

    private static void handOverTo(Member next) {
        assertSucceeded(next.admin().promote(url(next)));
        assertThat(cluster.awaitPrimary()).isEqualTo(next);
    }

    private static void assertSucceeded(Answer answer) {
        assertThat(answer.status()).as(answer::body).isEqualTo(200);
    }

    private static List<Member> others(Member one) {
        return cluster.members.stream().filter(member -> !member.equals(one)).toList();
    }

    private static double epoch(Member member) {
        return Metrics.of(member.admin()).value("replicatedlog_epoch");
    }

    private static double elections(Member member) {
        return Metrics.of(member.admin()).value("replicatedlog_elections_total");
    }

    /** The URL at which other nodes call a member. */
    private static String url(Member member) {
        return "https://localhost:" + URI.create(FIREWALLS.get(member).url()).getPort();
    }
}
