package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every route needs a valid token or the cluster secret. {@link RightsIT} checks what each role may do. */
@ExtendWith(SharedSecuredCluster.class)
class TokensIT {

    private static final List<String> TESTING_API = List.of("POST /api/test/clean", "POST /api/test/replication_block");

    private static SecuredCluster cluster;
    private static List<Member> nodes;
    private static String admin;
    private static List<String> invalid;

    @BeforeAll
    static void issueTokens(SecuredCluster shared) {
        cluster = shared;
        Member primary = cluster.awaitPrimary();
        nodes = List.of(primary, cluster.members.get(primary == cluster.members.get(0) ? 1 : 0));
        admin = cluster.tokens.of("log-admin");
        invalid = List.of(
                "no-token",
                SecuredCluster.SECRET,
                admin + "x",
                cluster.tokens.of("log-admin", Tokens.ISSUER, Duration.ofHours(-1)),
                cluster.tokens.of("log-admin", "https://somebody.else", Duration.ofHours(1)));
    }

    static Stream<String> routesOfClients() {
        Stream<String> described = ApiDescription.operations()
                .map(operation -> operation.method() + " " + operation.path().replaceAll("\\{\\w+}", "1"))
                .filter(route -> route.contains(" /api/v1/") && !route.endsWith("/ready"));
        return Stream.concat(described, TESTING_API.stream());
    }

    static Stream<String> routesOfNodes() {
        Stream<String> described = ApiDescription.DOCUMENT.getJsonObject("paths").entrySet().stream()
                .filter(path -> path.getKey().contains("/internal/"))
                .flatMap(path -> path.getValue().asJsonObject().keySet().stream()
                        .map(method -> method.toUpperCase(Locale.ROOT) + " " + path.getKey()));
        return Stream.concat(
                described,
                Stream.of(
                        "GET /api/v1/internal/records",
                        "GET /api/v1/internal/committed",
                        "GET /api/v1/internal/ages",
                        "POST /api/v1/internal/site",
                        "POST /api/v1/internal/channel/acknowledgements",
                        "POST /api/v1/internal/channel/batches"));
    }

    @ParameterizedTest
    @MethodSource("routesOfClients")
    void shouldRejectAClientWithoutAValidToken(String route) {
        for (Member node : nodes) {
            Answer anonymous = send(stranger(node), route);

            assertThat(anonymous.status()).isEqualTo(401);
            assertThat(anonymous.headers()).containsKey("www-authenticate");
            assertThat(invalid)
                    .allMatch(token -> send(stranger(node).with(token), route).status() == 401);
        }
    }

    @ParameterizedTest
    @MethodSource("routesOfNodes")
    void shouldRejectAnInternalCallWithoutTheClusterSecret(String route) {
        for (Member node : nodes) {
            LogClient stranger = stranger(node);

            assertThat(List.of(stranger, stranger.with("a-secret-of-another-cluster"), stranger.with(admin)))
                    .allMatch(client -> send(client, route).status() == 401);
            assertThat(send(stranger.with(SecuredCluster.SECRET), route).status())
                    .isNotEqualTo(401);
        }
    }

    @Test
    void shouldOpenTheTestingApiOnlyToAdministrators() {
        String others =
                cluster.tokens.named("others", "log-reader", "log-writer", "log-eraser", "log-trimmer", "log-backup");

        assertThat(TESTING_API)
                .allMatch(route ->
                        send(stranger(nodes.get(0)).with(others), route).status() == 403);
    }

    /** Browsers let every page send POST requests, and add the page's origin. The body is invalid, so nothing is blocked. */
    @ParameterizedTest
    @ValueSource(strings = {"https://elsewhere.example", "null", "https://localhost:1"})
    void shouldHideTheTestingApiFromPagesOfOtherSites(String origin) {
        Member node = nodes.get(0);

        assertThat(TESTING_API)
                .allMatch(route -> send(node.admin(), route, "Origin", origin).status() == 404);
        assertThat(send(node.admin(), "POST /api/test/replication_block", "Origin", node.url())
                        .status())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | "sub":"1","preferred_username":"bob","groups":["offline_access","log-reader"]
            200 | "preferred_username":"bob","groups":["/log-reader"]
            200 | "sub":"system:serviceaccount:shop:orders","aud":["log"],"kubernetes.io":{"namespace":"shop"}
            200 | "upn":"bob","groups":["log-reader"]
            200 | "upn":"bob","groups":"log-reader"
            403 | "upn":"bob","groups":"others"
            403 | "sub":"system:serviceaccount:shop:default"
            403 | "sub":"1","upn":"system:serviceaccount:shop:orders"
            403 | "sub":"log-reader","roles":["log-reader"],"groups":["/team/log-reader"]
            401 | "groups":["log-reader"]
            """)
    void shouldFindTheRolesInTokensOfOtherShapes(int status, String claims) {
        LogClient client = stranger(nodes.get(1)).with(cluster.tokens.with(claims));

        assertThat(client.get("/api/v1/entries?waitMs=1").status()).isEqualTo(status);
        assertThat(client.get("/api/v1/cluster/primary").status()).isEqualTo(status);
        assertThat(client.append("x", 1).status()).isEqualTo(status == 401 ? 401 : 403);
    }

    @Test
    void shouldEndWaitsAndEventStreamsWhenTheirTokenExpires() {
        LogClient reader =
                stranger(nodes.get(1)).with(cluster.tokens.of("log-reader", Tokens.ISSUER, Duration.ofSeconds(8)));
        HttpRequest follow = reader.request("/api/v1/streams/quiet")
                .header("Accept", "text/event-stream")
                .build();

        CompletableFuture<Answer> events = reader.sendAsync(follow);
        CompletableFuture<Answer> waits = reader.sendAsync(
                reader.request("/api/v1/streams/quiet?waitMs=60000").build());

        assertThat(waits).succeedsWithin(Duration.ofSeconds(25)).matches(answer -> answer.status() == 200);
        assertThat(events)
                .as("broken off")
                .failsWithin(Duration.ofSeconds(25))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(IOException.class);
        assertThat(reader.send(follow).status())
                .as("within the tolerance for clocks")
                .isEqualTo(401);
    }

    private static LogClient stranger(Member node) {
        return new LogClient(node.url(), Duration.ofSeconds(30)).with(cluster.trust);
    }

    private static Answer send(LogClient client, String route, String... header) {
        String[] call = route.split(" ");
        HttpRequest.Builder request = client.request(call[1])
                .header("Content-Type", call[1].endsWith("/appends") ? "application/x-ndjson" : "application/json")
                .method(call[0], HttpRequest.BodyPublishers.noBody());
        return client.send((header.length == 0 ? request : request.headers(header)).build());
    }
}
