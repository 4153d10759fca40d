package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SharedCluster;
import io.replicatedlog.system.operation.archive.ArchiveResource;
import io.replicatedlog.system.operation.orders.OrdersResource;
import jakarta.json.Json;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.parsson.JsonProviderImpl;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Applications on their own Liberty, which injects the client from the jar of the build. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@Alone
class JakartaClientIT {

    private static final Duration SOON = Duration.ofSeconds(30);

    private static final Path USER = Path.of("target", "orders", "usr").toAbsolutePath();
    private static final Path SERVER = USER.resolve("servers").resolve("replicated-log");

    private static LibertyCluster cluster;
    private static LibertyNode shop;

    @BeforeAll
    static void startApplication(LibertyCluster shared) throws IOException, URISyntaxException {
        cluster = shared;
        String nodes = cluster.nodes().stream().map(LibertyNode::url).collect(joining(","));
        shop = LibertyCluster.node(
                "orders",
                "shop",
                Map.of(
                        "JVM_ARGS",
                        LibertyNode.QUICK_COMPILER + " -XX:ActiveProcessorCount=4",
                        "WLP_USER_DIR",
                        userDirectory().toString(),
                        "REPLICATEDLOG_CLIENT_NODES",
                        nodes,
                        "REPLICATEDLOG_CLIENT_ANSWER_TIMEOUT_MS",
                        "1000"));
        shop.launch().awaitReady();
    }

    @AfterAll
    static void stopApplication() {
        shop.close();
    }

    private static Path userDirectory() throws IOException, URISyntaxException {
        Files.createDirectories(SERVER.resolve("apps"));
        Files.copy(
                Path.of("system-tests/src/test/liberty/orders/server.xml"),
                SERVER.resolve("server.xml"),
                StandardCopyOption.REPLACE_EXISTING);
        deploy(orders(), "orders");
        deploy(application(ArchiveResource.class), "archive");
        return USER;
    }

    private static WebArchive orders() throws URISyntaxException {
        return application(OrdersResource.class)
                .addAsResource(new StringAsset("orders.currency=EUR"), "META-INF/microprofile-config.properties");
    }

    private static WebArchive application(Class<?> resource) throws URISyntaxException {
        return ShrinkWrap.create(WebArchive.class)
                .addPackage(resource.getPackage())
                .addAsLibrary(new File("target/replicated-log-client.jar"))
                // Maven adds these libraries because of the client's POM; the server has its own.
                .addAsLibrary(new File(DocumentsIT.jarOf(Json.class)))
                .addAsLibrary(new File(DocumentsIT.jarOf(JsonProviderImpl.class)));
    }

    private static void deploy(WebArchive application, String name) {
        File war = SERVER.resolve("apps").resolve(name + ".war").toFile();
        application.as(ZipExporter.class).exportTo(war, true);
    }

    @Test
    void shouldCompleteAppendsInTheContextOfTheApplication() {
        assertThat(shop.client().post("/orders/context", "").body()).isEqualTo("orders EUR true");
    }

    @Test
    void shouldLetAnApplicationProduceItsOwnClient() {
        assertThat(shop.client().post("/archive/notes", "short").body()).matches("[0-9]+");
        assertThat(shop.client().post("/archive/notes", "longer than that").body())
                .contains("at most 10 bytes");
    }

    @Test
    void shouldAppendAndFollowAfterARedeployment() throws URISyntaxException {
        shop.client().post("/orders", "a chair");
        String deployed = shop.client().get("/orders").body().split(" ")[0];

        deploy(orders(), "orders");

        await().atMost(SOON).untilAsserted(() -> {
            Answer seen = shop.client().get("/orders");
            assertThat(seen.status()).isEqualTo(200);
            assertThat(seen.body()).doesNotStartWith(deployed).doesNotEndWith(" 0");
        });
        assertThat(shop.client().post("/orders", "a table").status()).isEqualTo(200);
    }

    @Test
    void shouldNotBeReadyWhileTheLogRefusesAppends() {
        cluster.secondaries().forEach(LibertyNode::freeze);
        CompletableFuture<Answer> answer;
        try {
            answer = shop.client().postAsync("/orders", "a lamp");
            await().atMost(SOON).until(() -> !shop.client().isReady());
            assertThat(shop.client().get("/health/ready").body()).contains("\"failure\":\"http://");
            assertThat(answer).isNotDone();
        } finally {
            cluster.secondaries().forEach(LibertyNode::thaw);
        }

        assertThat(answer.join().status()).isEqualTo(200);
        await().atMost(SOON).until(() -> shop.client().isReady());
    }
}
