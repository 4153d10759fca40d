package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Probes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Changes of the members while the log runs: three nodes start it, one node dies and is replaced, and the primary is removed. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
class MembersIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    private static LibertyCluster cluster;
    private static LibertyNode fourth;

    @BeforeAll
    static void start() {
        cluster = LibertyCluster.start("members", 2, Map.of());
        fourth = LibertyCluster.node("members", "fourth", Map.of("APP_MODE", "SECONDARY"))
                .launch()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        fourth.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldRefuseInvalidMemberChanges() {
        LogClient any = cluster.secondary(1).client();

        assertThat(add(any, "nonsense").status()).isEqualTo(400);
        assertThat(any.post("/api/v1/cluster/nodes", "{}").status()).isEqualTo(400);
        Answer unreachable = add(any, "http://127.0.0.1:9");
        assertThat(unreachable.status()).isEqualTo(409);
        assertThat(unreachable.problem()).isEqualTo("members-unchanged");
        Answer alias = add(any, cluster.secondary(1).url().replace("127.0.0.1", "localhost"));
        assertThat(alias.status()).as(alias.body()).isEqualTo(409);
        assertThat(alias.json().getString("detail"))
                .contains("are the same node", cluster.secondary(1).url());
        assertThat(remove(any, "http://127.0.0.1:9").status()).isEqualTo(404);
        assertThat(state(add(any, cluster.primary().url())))
                .as("the primary is already a member")
                .isEqualTo("member");
        assertThat(cluster.awaitLeader().client().cluster().getInt("nodes")).isEqualTo(3);
    }

    @Test
    @Order(2)
    void shouldCopyTheLogToANewNodeBeforeItBecomesAMember() {
        LogClient any = cluster.secondary(1).client();
        assertThat(any.append("before it was there", 3).status()).isEqualTo(200);
        assertThat(any.append("by four", 4).status())
                .as("the log has three members")
                .isEqualTo(400);

        assertThat(fourth.client().isReady())
                .as("scripts wait for this before they add a node")
                .isTrue();
        assertThat(Probes.getsClients(fourth)).isFalse();

        assertThat(state(add(any, fourth.url()))).isIn("learner", "member");
        awaitMember(fourth);

        assertThat(state(add(any, fourth.url()))).as("again").isEqualTo("member");
        assertThat(any.append("by four", 4).json().getInt("acks")).isEqualTo(4);
        assertThat(fourth.client().messages()).containsExactly("before it was there", "by four");
        assertThat(any.get("/api/v1/cluster").body()).contains("\"state\":\"member\"");
    }

    @Test
    @Order(3)
    void shouldReplaceADeadNodeWhileAMajorityIsAlive() {
        LibertyNode dead = cluster.nodes().stream()
                .filter(node -> node != cluster.awaitLeader())
                .findFirst()
                .orElseThrow();
        dead.kill();
        LogClient any = fourth.client();

        assertThat(state(remove(any, dead.url()))).isEqualTo("removed");

        assertThat(state(remove(any, dead.url()))).as("again").isEqualTo("removed");
        assertThat(any.append("by all that are left", 3).status()).isEqualTo(200);
        dead.launch().awaitReady();
        await("the node learns that it was removed")
                .atMost(SOON)
                .until(() -> dead.log().contains("is not among the members of the log"));
        assertThat(Probes.getsClients(dead)).isFalse();
        assertThat(dead.client().append("not here", 1).status()).isEqualTo(503);
        // As for a machine that is gone for good: a node joins while one of three members is dead.
        LibertyNode leader = cluster.awaitLeader();
        fourth.kill();
        assertThat(state(add(leader.client(), dead.url()))).isIn("learner", "member");
        awaitMember(dead);
        assertThat(leader.client().append("by three of four", 3).status()).isEqualTo(200);
        awaitMember(fourth.launch().awaitReady());
        assertThat(any.append("by four again", 4).status()).isEqualTo(200);
    }

    @Test
    @Order(4)
    void shouldTransferLeadershipBeforeThePrimaryIsRemoved() {
        LibertyNode leader = cluster.awaitLeader();

        Answer removed = remove(fourth.client(), leader.url());

        assertThat(removed.status()).as(removed.body()).isEqualTo(200);
        assertThat(state(removed)).isEqualTo("removed");
        assertThat(fourth.client().append("after the removal", 3).status()).isEqualTo(200);
        assertThat(leader.client().cluster().getString("role")).isEqualTo("SECONDARY");
        await("the former primary knows that it was removed")
                .atMost(SOON)
                .until(() -> leader.client().cluster().getString("state").equals("removed"));
        assertThat(leader.client().messages())
                .as("a removed node still serves its entries")
                .contains("by four again");
        assertThat(Probes.getsClients(leader)).isFalse();
    }

    private static void awaitMember(LibertyNode node) {
        await("the node is a member")
                .atMost(SOON)
                .until(() -> node.client().cluster().getString("state", "").equals("member"));
        await("the member gets clients").atMost(SOON).until(() -> Probes.getsClients(node));
    }

    private static Answer add(LogClient node, String url) {
        return node.post("/api/v1/cluster/nodes", "{\"url\":\"" + url + "\"}");
    }

    private static Answer remove(LogClient node, String url) {
        return node.delete("/api/v1/cluster/nodes?url=" + url);
    }

    private static String state(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isIn(200, 202);
        return answer.json().getString("state");
    }
}
