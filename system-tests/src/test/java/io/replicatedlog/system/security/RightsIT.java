package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.Tokens;
import jakarta.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Services with limited tokens cannot read or forge each other's entries, at the primary and at a secondary. */
@ExtendWith(SharedSecuredCluster.class)
class RightsIT {

    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";

    /** Each kind of role, by its letter in {@link #ROUTES}. */
    private static final Map<Character, String> ROLES = Map.ofEntries(
            Map.entry('A', "log-admin"),
            Map.entry('R', "log-reader"),
            Map.entry('W', "log-writer"),
            Map.entry('B', "log-backup"),
            Map.entry('r', "log-reader:order-*"),
            Map.entry('w', "log-writer:order-*"),
            Map.entry('c', "log-consumer:billing"),
            Map.entry('*', "log-writer:*"),
            Map.entry('?', "log-writer:order*-"),
            Map.entry('e', "log-eraser:order-*"),
            Map.entry('E', "log-eraser"),
            Map.entry('T', "log-trimmer"));

    /**
     * A request, its body, and the roles that may send it. The operator's commands have invalid bodies, so that they change
     * nothing. The offsets 0, 1 and 2 are in order-1, in salary-1 and in no stream.
     */
    private static final String ROUTES = """
            POST /append                        | {'message':'m'}                                     | AW
            POST /append                        | {'message':'m','stream':'order-1'}                  | AWw*
            POST /append                        | {'message':'m','stream':'salary-1'}                 | AW*
            POST /append                        | {'data':{'deleted':true},'stream':'consumer:billing'} | AWc
            POST /append                        | {'entries':[{'stream':'order-1','message':'m'},{'message':'m'}]} | AW
            POST /append                        | {'message':'m','stream':'order-1','expect':{'salary-1':0}} | AW*
            POST /appends                       | {'message':'m','stream':'order-1'}                  | AWw*
            POST /appends                       | {'message':'{}','stream':'failed:billing'}          | AWc
            POST /appends                       | {'message':'m','stream':'order-1','expectEnd':0}    | AW
            POST /streams/order-1               | {'message':'m'}                                     | AWw*
            POST /streams/%6Frder-1             | {'message':'m'}                                     | AWw*
            POST /streams/Order-1               | {'message':'m'}                                     | AW*
            POST /streams/consumer%3Abilling    | {'data':{'deleted':true}}                           | AWc
            POST /streams/consumer:mail         | {'data':{'deleted':true}}                           | AW
            POST /ingest/order-1                | {'event':1}                                         | AWw*
            POST /ingest/salary-1               |                                                     | AW*
            POST /ingest/salary-1/v1/logs       | {}                                                  | AW*
            HEAD /ingest/order-1                |                                                     | AWw*
            OPTIONS /ingest/salary-1            |                                                     | AW*
            GET /messages                       |                                                     | AR
            HEAD /messages                      |                                                     | AR
            GET /entries                        |                                                     | AR
            GET /entries?prefix=                |                                                     | AR
            GET /entries?prefix=order           |                                                     | AR
            GET /entries?prefix=order-          |                                                     | ARr
            GET /entries?prefix=consumer:       |                                                     | AR
            HEAD /entries                       |                                                     | AR
            HEAD /entries?prefix=order-1        |                                                     | ARr
            GET /entries/0                      |                                                     | ARr
            GET /entries/1                      |                                                     | AR
            GET /entries/2                      |                                                     | AR
            GET /streams                        |                                                     | ARrc
            GET /streams/order-1                |                                                     | ARr
            GET /streams/salary-1               |                                                     | AR
            GET /streams/consumer:billing       |                                                     | ARc
            HEAD /streams/salary-1              |                                                     | AR
            GET /backup                         |                                                     | AB
            GET /history                        |                                                     | ARWBETrwce*
            GET /ages                           |                                                     | ABT
            POST /backup/result?failed=true     |                                                     | AB
            GET /ready                          |                                                     | ARWBETrwce*?
            GET /cluster                        |                                                     | ARWBETrwce*
            GET /cluster/primary                |                                                     | ARWBETrwce*
            GET /rules                          |                                                     | ARWBETrwce*
            POST /rules                         | {}                                                  | A
            POST /site                          | {}                                                  | A
            POST /cluster/primary               | {}                                                  | A
            POST /cluster/nodes                 | {}                                                  | A
            DELETE /cluster/nodes               |                                                     | A
            POST /erase                         | {}                                                  | AEe
            POST /erase                         | {'streams':'order-1','dryRun':true}                 | AEe
            POST /erase                         | {'streams':'order-*','dryRun':true}                 | AEe
            POST /erase                         | {'streams':'order*','dryRun':true}                  | AE
            POST /erase                         | {'offset':0,'dryRun':true}                          | AEe
            POST /erase                         | {'offset':1,'dryRun':true}                          | AE
            POST /erase                         | {'offset':2,'dryRun':true}                          | AE
            POST /trim                          | {}                                                  | AT
            GET /consumers                      |                                                     | ARrc
            GET /consumers/billing              |                                                     | ARc
            GET /consumers/mail                 |                                                     | AR
            POST /consumers/billing/set-aside   | {}                                                  | Ac
            POST /consumers/billing/retry       | {'offsets':[]}                                      | Ac
            POST /consumers/billing/dismiss     | {'offsets':[]}                                      | Ac
            POST /consumers/billing/rewind      | {}                                                  | Ac
            POST /consumers/mail/rewind         | {}                                                  | A
            POST /consumers/billing/errors      | {}                                                  | AWc
            DELETE /consumers/billing           |                                                     | Ac
            """;

    /** Signing a token for each request would take most of the time. */
    private static final Map<String, String> TOKENS = new HashMap<>();

    private static SecuredCluster cluster;
    private static Member primary;
    private static Member secondary;

    @BeforeAll
    static void fill(SecuredCluster shared) {
        cluster = shared;
        primary = cluster.members.stream()
                .filter(member -> "PRIMARY".equals(member.admin().cluster().getString("role")))
                .findFirst()
                .orElseThrow();
        secondary = cluster.members.get(primary == cluster.members.get(0) ? 1 : 0);
        for (String stream : List.of("order-1", "salary-1", "")) {
            await().until(() ->
                    primary.admin().append(stream, "first", 3, 5_000).status() == 200);
        }
    }

    static Stream<String> routes() {
        return ROUTES.lines();
    }

    @ParameterizedTest
    @MethodSource("routes")
    void shouldAdmitExactlyTheRolesOfARoute(String row) {
        String[] cells = row.split(" *\\| *");
        String[] call = cells[0].split(" ");
        boolean isLines = "/appends".equals(call[1]);
        for (Member node : List.of(primary, secondary)) {
            ROLES.forEach((letter, role) -> {
                Answer answer = send(as(node, "service", role), call[0], call[1], isLines ? LINES : JSON, cells[1]);
                int status = isLines ? answer.json().getInt("status", 200) : answer.status();

                assertThat(status)
                        .as("%s at %s: %s", role, node.url(), answer.body())
                        .isNotEqualTo(401)
                        .isLessThan(500);
                assertThat(status != 403)
                        .as("%s at %s: %s", role, node.url(), answer.body())
                        .isEqualTo(cells[2].indexOf(letter) >= 0);
            });
        }
    }

    @Test
    void shouldStoreNothingOfARequestWithOneForbiddenStreamAndNameItsRole() {
        LogClient orders = as(secondary, "orders", "log-writer:order-*");
        String both = "{'stream':'order-2','message':'half'}\n{'stream':'salary-2','message':'half'}\n";
        long end = primary.admin().end();

        Answer refused = send(orders, "POST", "/append", LINES, both);
        assertThat(refused.json().getString("detail")).endsWith("the role log-writer:salary-2");
        assertThat(refused.headers().get("www-authenticate"))
                .singleElement()
                .asString()
                .contains("insufficient_scope");
        assertThat(send(orders, "POST", "/streams/order-2", LINES, both).status())
                .isEqualTo(400);
        assertThat(primary.admin().end()).isEqualTo(end);

        assertThat(send(orders, "POST", "/appends", LINES, both + both).body().lines())
                .extracting(line -> line.contains("log-writer:salary-2"))
                .containsExactly(false, true, false, true);
        assertThat(primary.admin().end()).isEqualTo(end + 2);
    }

    @Test
    void shouldNotShowWhatATokenMayNotRead() {
        LogClient reader = as(secondary, "report", "log-reader:order-*");
        assertThat(reader.get("/api/v1/entries/1").body())
                .contains("log-reader")
                .doesNotContain("salary");
        assertThat(reader.get("/api/v1/streams").body()).contains("order-1").doesNotContain("salary");
        assertThat(reader.get("/api/v1/streams?prefix=salary").json().getJsonArray("streams"))
                .isEmpty();
        for (String path : List.of(
                "/streams/order-1/../salary-1",
                "/streams/order-1%2F..%2Fsalary-1",
                "/streams/salary-1;order-1",
                "/streams/salary-1?prefix=order-",
                "/entries?prefix=order-&prefix=salary-",
                "/entries?prefix=order-*")) {
            assertThat(reader.get("/api/v1" + path).status()).as(path).isIn(400, 403, 404);
        }
        for (String path : List.of("/entries", "/entries?prefix=salary-", "/streams/salary-1")) {
            assertThat(follow(reader, path).statusCode()).as(path).isEqualTo(403);
        }

        String stale = "{'message':'m','stream':'order-1','expect':{'order-1':0}}";
        JsonObject blind = send(as(secondary, "orders", "log-writer:order-*"), "POST", "/append", JSON, stale)
                .json();
        assertThat(blind).containsKey("stream").doesNotContainKey("end");
        assertThat(blind.getString("detail")).isEqualTo("Stream order-1 has other entries than expected");
        assertThat(send(
                                as(secondary, "orders", "log-writer:order-*", "log-reader:order-*"),
                                "POST",
                                "/append",
                                JSON,
                                stale)
                        .json())
                .containsKey("end");
    }

    /** So many at once that the secondary forwards them together. */
    @Test
    void shouldRecordTheWriterOfEachAppendThatASecondaryForwards() {
        Map<String, LogClient> services = Map.of(
                "orders", as(secondary, "orders", "log-writer:mixed-*"),
                "<b>\"J\u00fcrgen\"", as(secondary, "<b>\"J\u00fcrgen\"", "log-writer"));
        LogClient stranger = as(secondary, "stranger", "log-writer:other");
        List<CompletableFuture<Answer>> stored = new ArrayList<>();
        List<CompletableFuture<Answer>> refused = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            services.forEach(
                    (name, client) -> stored.add(client.postAsync("/api/v1/streams/mixed-1", LogClient.body(name, 3))));
            refused.add(stranger.postAsync("/api/v1/append", "{\"message\":\"m\",\"stream\":\"mixed-1\",\"w\":3}"));
        }
        assertThat(stored).allMatch(answer -> answer.join().status() == 200);
        assertThat(refused).allMatch(answer -> answer.join().status() == 403);

        assertThat(entries("mixed-1"))
                .hasSize(30)
                .allMatch(entry -> entry.getString("by").equals(entry.getString("message")));
    }

    @Test
    void shouldLetNoRequestChooseItsWriter() {
        LogClient orders = as(primary, "orders", "log-writer:forged");
        assertThat(send(orders, "POST", "/streams/forged", JSON, "{'message':'m','by':'boss'}")
                        .status())
                .isEqualTo(400);
        send(orders, "POST", "/streams/forged", LINES, "{'message':'m','by':'boss'}");
        send(as(secondary, "orders", "log-writer:forged"), "POST", "/ingest/forged", JSON, "{'by':'boss'}");
        long offset = orders.send(orders.request("/api/v1/streams/forged")
                        .header("Content-Type", JSON)
                        .header("Replicated-Log-Forwarded", secondary.url())
                        .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"m\"}"))
                        .build())
                .offset();

        assertThat(entries("forged"))
                .extracting(entry -> entry.getString("by"))
                .containsExactly("orders", "orders", "orders");
        assertThat(primary.admin().get("/api/v1/entries/" + offset).json().getString("by"))
                .isEqualTo("orders");
    }

    @Test
    void shouldKeepTheKeysOfLimitedTokensPrivateAndShareTheOthers() {
        String line = "{'key':'order-17','stream':'keyed','message':'%s'}";
        BiFunction<LogClient, String, Answer> append =
                (client, message) -> send(client, "POST", "/appends", LINES, line.formatted(message));
        long ofOrders = append.apply(as(primary, "orders", "log-writer:keyed"), "placed")
                .offset();
        long ofMail =
                append.apply(as(primary, "mail", "log-writer:keyed"), "sent").offset();
        long shared = append.apply(as(primary, "orders", "log-writer"), "paid").offset();

        assertThat(List.of(ofMail, shared)).containsExactly(ofOrders + 1, ofOrders + 2);
        assertThat(append.apply(as(secondary, "orders", "log-writer:keyed"), "placed")
                        .offset())
                .isEqualTo(ofOrders);
        assertThat(append.apply(as(secondary, "mail", "log-writer"), "paid").offset())
                .isEqualTo(shared);
    }

    @Test
    void shouldTakeTheTokenAsAPasswordAndNeverAskForOne() {
        LogClient anonymous = new LogClient(secondary.url()).with(cluster.trust);
        Function<String, Answer> ingest = password -> anonymous.send(anonymous
                .request("/api/v1/ingest/basic")
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(("any:" + password).getBytes(UTF_8)))
                .POST(HttpRequest.BodyPublishers.ofString("event"))
                .build());

        assertThat(ingest.apply(cluster.tokens.named("sender", "log-writer:basic"))
                        .status())
                .isEqualTo(200);
        assertThat(entries("basic")).singleElement().matches(entry -> "sender".equals(entry.getString("by")));
        assertThat(ingest.apply("wrong").headers().get("www-authenticate"))
                .singleElement()
                .asString()
                .startsWith("Bearer");
    }

    @Test
    void shouldForwardTheAppendOfAPersonInHundredsOfGroups() {
        String[] groups = IntStream.range(0, 420)
                .mapToObj(number ->
                        number == 0 ? "log-writer" : "a-group-with-a-name-as-long-as-directories-have-" + number)
                .toArray(String[]::new);
        assertThat(cluster.tokens.named("many", groups).length()).isBetween(30_000, 32_000);

        assertThat(as(secondary, "many", groups)
                        .append("groups", "hello", 2, 5_000)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void shouldNameATokenNearItsEndInTheMetrics() {
        String token = cluster.tokens.of("log-reader", Tokens.ISSUER, Duration.ofDays(-87), Duration.ofDays(3));

        assertThat(secondary.admin().with(token).get("/api/v1/cluster").status())
                .isEqualTo(200);

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(
                                secondary.admin().get("/metrics").body())
                        .containsPattern("replicatedlog_token_remaining_seconds\\{.*name=\"alice\".*} 259[01]\\d\\d"));
        LogClient anonymous = new LogClient(secondary.url()).with(cluster.trust);
        for (LogClient stranger :
                List.of(anonymous, anonymous.with("wrong"), as(secondary, "report", "log-reader:order-*"))) {
            assertThat(stranger.get("/metrics").body())
                    .containsPattern("replicatedlog_token_remaining_seconds\\{.*name=\"needs-token-\\w+\".*} 259[01]")
                    .doesNotContain("alice");
        }
    }

    @Test
    void shouldNotLetAnExpiredTokenPollWithoutWaiting() {
        LogClient late =
                secondary.admin().with(cluster.tokens.of("log-reader", Tokens.ISSUER, Duration.ofSeconds(-10)));

        assertThat(late.get("/api/v1/streams/order-1").status())
                .as("clocks may differ")
                .isEqualTo(200);
        assertThat(late.get("/api/v1/streams/order-1?from=end&waitMs=1000").body())
                .contains("\"status\":401", "The token expired");
    }

    @Test
    void shouldEndTheRequestsOfARevokedToken() throws IOException {
        LogClient byName = as(secondary, "leaver", "log-reader:quiet", "log-writer:quiet");
        String claims = "\"sub\":\"stayer\",\"groups\":[\"log-reader\"],\"jti\":\"%s\"";
        LogClient byId = primary.admin().with(cluster.tokens.with(claims.formatted("id-1")));
        HttpResponse<InputStream> events = follow(byName, "/streams/quiet");
        CompletableFuture<Answer> waiting = byName.sendAsync(
                byName.request("/api/v1/streams/quiet?waitMs=60000").build());
        assertThat(events.statusCode()).isEqualTo(200);
        assertThat(byId.get("/api/v1/cluster").status()).isEqualTo(200);

        assertThat(primary.admin()
                        .post("/api/v1/rules", "{\"add\":[\"revoke leaver\",\"revoke id-1\"]}")
                        .status())
                .isEqualTo(200);

        await().until(() -> byName.get("/api/v1/cluster").status() == 401);
        await().until(() -> byId.get("/api/v1/cluster").body().contains("The token is revoked"));
        assertThat(primary.admin()
                        .with(cluster.tokens.with(claims.formatted("id-2")))
                        .get("/api/v1/cluster")
                        .status())
                .isEqualTo(200);
        primary.admin().append("quiet", "secret", 3, 5_000);
        assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).matches(answer -> answer.status() == 401);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        assertThat(CompletableFuture.supplyAsync(
                        () -> catchThrowable(() -> events.body().transferTo(received)), Thread.ofPlatform()::start))
                .succeedsWithin(Duration.ofSeconds(20))
                .isInstanceOf(IOException.class);
        assertThat(received.toString(UTF_8)).doesNotContain("secret");
    }

    private static LogClient as(Member node, String name, String... roles) {
        return node.admin()
                .with(TOKENS.computeIfAbsent(name + List.of(roles), any -> cluster.tokens.named(name, roles)));
    }

    /** @param body with single quotes */
    private static Answer send(LogClient client, String method, String path, String type, String body) {
        return client.send(client.request("/api/v1" + path)
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build());
    }

    private static HttpResponse<InputStream> follow(LogClient client, String path) {
        return HttpClient.newBuilder()
                .sslContext(cluster.trust)
                .build()
                .sendAsync(
                        client.request("/api/v1" + path)
                                .header("Accept", "text/event-stream")
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream())
                .join();
    }

    private static List<JsonObject> entries(String stream) {
        return secondary
                .admin()
                .get("/api/v1/streams/" + stream + "?level=linearizable")
                .json()
                .getJsonArray("entries")
                .getValuesAs(JsonObject.class);
    }
}
