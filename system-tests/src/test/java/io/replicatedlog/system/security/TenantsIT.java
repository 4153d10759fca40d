package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No response to the tenant acme reveals the tenant globex. Every stream, consumer, rule, token, message and error of globex contains
 * its name, so one search finds them all.
 */
@ExtendWith(SharedSecuredCluster.class)
class TenantsIT {

    private static final String OTHER = "globex";

    /** A tenant that does not exist. */
    private static final String NOBODY = "nobody";

    private static final String READER = "log-reader:tenant:acme:*";
    private static final String WRITER = "log-writer:tenant:acme:*";
    private static final String ERASER = "log-eraser:tenant:acme:*";
    private static final String CONSUMER = "log-consumer:acme-*";
    private static final String ALL = String.join(" ", READER, WRITER, ERASER, CONSUMER);

    /**
     * A request, its body or its media type, the status for a token with all of acme's roles, and "admin" if an administrator
     * finds the other tenant in the response. A path that starts with two slashes is outside the API. An upper-case word is an
     * offset from {@link #OFFSETS}. If a request guesses a name of the other tenant, the response must equal that for a wrong guess.
     */
    private static final String REQUESTS = """
            GET /cluster | | 200 admin
            GET /cluster/primary | | 200 admin
            GET /rules | | 200 admin
            POST /rules | {'add':['hold tenant:acme:*'],'dryRun':true} | 403
            GET /streams/log:rules | | 403 admin
            GET /ready | | 200
            POST /cluster/primary | {} | 403
            POST /site | {} | 403
            POST /cluster/nodes | {} | 403
            DELETE /cluster/nodes?url=x | | 403
            POST /trim | {'before':ACME_ENTRY,'dryRun':true} | 403
            GET /backup | | 403 admin
            GET /ages | | 403
            GET /history | | 200
            POST /backup/result?before=0 | | 403
            GET /messages | | 403 admin
            HEAD /messages | | 403
            GET /entries | | 403 admin
            GET /entries | text/event-stream | 403
            GET /entries?level=committed&order=newest&positions=hide | | 403 admin
            GET /entries?prefix=tenant: | | 403 admin
            GET /entries?prefix=consumer: | | 403 admin
            GET /entries?prefix=tenant:globex: | | 403
            GET /entries?prefix=tenant:acme: | | 200
            GET /entries?prefix=tenant:acme:&erased=show&erasures=show | | 200
            GET /entries?prefix=tenant:acme:&erased=show&erasures=show | application/x-ndjson | 200
            GET /entries?prefix=tenant:acme:&erased=show&erasures=show | text/event-stream | 200
            GET /entries?prefix=tenant:acme:&erasures=show&contains=e&case=ignore | | 200
            GET /entries?prefix=tenant:acme:&erased=show&order=newest&limit=100 | | 200
            GET /entries?prefix=tenant:acme:&erasures=show&as=csv | | 200
            GET /entries?prefix=tenant:acme:&since=2020-01-01T00:00:00Z&level=linearizable | | 200
            GET /entries?prefix=tenant:acme:&by=globex-service | | 200
            GET /entries?prefix=tenant:acme:&limit=x | | 400
            GET /entries?prefix=failed:acme-&erasures=show | | 200
            HEAD /entries?prefix=tenant:acme: | | 200
            HEAD /entries?prefix=tenant:globex: | | 403
            GET /entries/ACME_ENTRY | | 200
            GET /entries/OTHER_ENTRY | | 403 admin
            GET /entries/OTHER_ERASED | | 403 admin
            GET /entries/OTHER_ERASURE | | 403 admin
            GET /entries/OTHER_POSITION | | 403 admin
            GET /entries/999999 | | 404
            GET /streams | | 200 admin
            GET /streams?prefix=tenant:&after=tenant:acme:z&limit=1 | | 200 admin
            GET /streams?prefix=failed: | | 200 admin
            GET /streams?prefix=tenant:globex: | | 200
            GET /streams/tenant:acme:old?erased=show&erasures=show | | 200
            GET /streams/tenant:acme:old?erased=show&erasures=show | text/event-stream | 200
            GET /streams/tenant:globex:orders | | 403
            GET /streams/consumer:globex-billing | | 403
            GET /streams/log:erasures?from=0 | | 403 admin
            HEAD /streams/tenant:acme:orders | | 200
            HEAD /streams/tenant:globex:orders | | 403
            POST /append | {'stream':'tenant:acme:new','message':'m'} | 200
            POST /append | {'stream':'tenant:globex:orders','message':'m'} | 403
            POST /append | {'stream':'tenant:acme:new','message':'m','expect':{'tenant:acme:orders':0}} | 412
            POST /append | {'stream':'tenant:acme:new','message':'m','expect':{'tenant:globex:orders':0}} | 403
            POST /appends | {'stream':'tenant:acme:new','message':'m','key':'shared'} | 200
            POST /appends | {'stream':'tenant:acme:new','message':'other','key':'shared'} | 200
            POST /appends | {'stream':'tenant:acme:new','message':'m','expectEnd':0} | 200
            POST /appends | {'stream':'tenant:globex:orders','message':'m'} | 200
            POST /streams/tenant:acme:new | {'message':'m'} | 200
            POST /streams/tenant:globex:orders | {'message':'m'} | 403
            POST /streams/consumer:acme-spy | {'message':'{`streams`:`tenant:acme:*`,`next`:0}'} | 200
            POST /streams/consumer:acme-spy | {'message':'{`streams`:`tenant:globex:orders`,`next`:0}'} | 403
            POST /streams/consumer:acme-spy | {'messages':['{}','{`streams`:`tenant:g*`,`next`:0}']} | 403
            POST /ingest/consumer:acme-spy | {'streams':'tenant:g*','next':0} | 403
            POST /ingest/tenant:acme:new | {'event':1} | 200
            POST /ingest/tenant:globex:orders | {'event':1} | 403
            POST /ingest/tenant:acme:new/v1/logs | {} | 200
            HEAD /ingest/tenant:globex:orders | | 403
            OPTIONS /ingest/tenant:globex:orders | | 403
            POST /erase | {'streams':'tenant:acme:*','dryRun':true} | 200
            POST /erase | {'streams':'tenant:acme:old'} | 409
            POST /erase | {'streams':'tenant:acme:none'} | 409
            POST /erase | {'streams':'tenant:*','dryRun':true} | 403
            POST /erase | {'streams':'tenant:globex:orders','dryRun':true} | 403
            POST /erase | {'offset':OTHER_ENTRY,'dryRun':true} | 403
            POST /erase | {'offset':OTHER_ERASED} | 403
            POST /erase | {'offset':OTHER_ERASURE} | 403
            GET /consumers | | 200 admin
            GET /consumers?after=acme-z&limit=1 | | 200 admin
            GET /consumers/acme-billing | | 200
            GET /consumers/acme-none | | 404
            GET /consumers/globex-billing | | 403
            POST /streams/consumer:acme-nosy | {'message':'{`streams`:`tenant:acme:*`,`next`:0,`failing`:[{`offset`:OTHER_ENTRY}]}'} | 200
            GET /consumers/acme-nosy | | 200 admin
            POST /consumers/acme-billing/errors | {'OTHER_ENTRY':'failed'} | 200
            POST /consumers/globex-billing/errors | {} | 403
            POST /consumers/acme-billing/set-aside | {'offset':OTHER_ENTRY} | 409
            POST /consumers/globex-billing/set-aside | {'offset':OTHER_ENTRY} | 403
            POST /consumers/acme-billing/retry | {'offsets':[OTHER_ENTRY]} | 409
            POST /consumers/acme-billing/retry | {} | 200
            POST /consumers/globex-billing/retry | {} | 403
            POST /consumers/acme-billing/dismiss | {'offsets':[OTHER_ENTRY]} | 409
            POST /consumers/acme-billing/dismiss | {} | 200
            POST /consumers/globex-billing/dismiss | {} | 403
            POST /consumers/acme-billing/rewind | {'to':'end','dryRun':true} | 200
            POST /consumers/acme-billing/rewind | {'restore':OTHER_POSITION} | 409
            POST /consumers/acme-spy/rewind | {'to':'start','streams':'tenant:acme:orders'} | 200
            POST /consumers/acme-spy/rewind | {'to':'start','streams':'tenant:globex:*'} | 403
            POST /consumers/globex-billing/rewind | {'to':'end'} | 403
            DELETE /consumers/acme-none | | 404
            DELETE /consumers/globex-billing | | 403
            GET /unknown | | 404
            GET //metrics | | 200 admin
            GET //metrics?scope=application | | 200 admin
            GET //health | | 200
            GET //health/live | | 200
            GET //health/ready | | 200
            GET //health/started | | 200
            GET //openapi?format=JSON | | 200
            GET // | | 200
            """;

    private static final Map<String, Long> OFFSETS = new HashMap<>();

    /** By their roles; the empty text stands for no token. */
    private static final Map<String, String> TOKENS = new LinkedHashMap<>();

    private static SecuredCluster cluster;
    private static Member primary;
    private static Member secondary;
    private static HttpClient http;

    private record Response(int status, String headers, String body) {}

    @BeforeAll
    static void fill(SecuredCluster shared) {
        cluster = shared;
        primary = cluster.awaitPrimary();
        secondary = cluster.members.get(primary.equals(cluster.members.get(0)) ? 1 : 0);
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(cluster.trust)
                .build();
        TOKENS.put("", "");
        for (String roles : List.of(READER, WRITER, ERASER, CONSUMER, ALL)) {
            TOKENS.put(roles, cluster.tokens.named("acme-service", roles.split(" ")));
        }

        primary.admin().append("tenant:acme:old", "of acme", 3, 5_000);
        LogClient other = tenant(OTHER);
        OFFSETS.put(
                "OTHER_ERASED",
                other.append("tenant:globex:old", "of globex", 3, 5_000).offset());
        post(primary.admin(), "/erase", "{'streams':'tenant:*','reason':'globex asked'}");
        post(
                primary.admin(),
                "/rules",
                "{'add':['expire tenant:* 30y','expire tenant:acme:mail-* 10y','expire tenant:globex:mail-* 20y'],'reason':'for globex'}");
        post(primary.admin(), "/rules", "{'add':['revoke globex-intern']}");
        other.append("tenant:globex:old", "of globex", 3, 5_000);
        OFFSETS.put(
                "OTHER_ERASURE",
                post(other, "/erase", "{'streams':'tenant:globex:old'}").offset());
        OFFSETS.put("ACME_ENTRY", work("acme"));
        OFFSETS.put("OTHER_ENTRY", work(OTHER));
        String position = "{'streams':'tenant:globex:*','next':0,'owner':'globex-host','leaseMs':1000}";
        OFFSETS.put(
                "OTHER_POSITION",
                other.append("consumer:globex-mail", json(position), 3, 5_000).offset());

        await().until(() -> secondary.admin().cluster().getInt("committed") > OFFSETS.get("OTHER_POSITION"));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> primary.admin().get("/metrics").body().contains("globex-host"));
    }

    private static LogClient tenant(String name) {
        return primary.admin()
                .with(cluster.tokens.named(
                        name + "-service", ALL.replace("acme", name).split(" ")));
    }

    /** @return the offset of an entry, which the tenant's consumer has dead-lettered */
    private static long work(String name) {
        LogClient client = tenant(name);
        long offset = client.append("tenant:" + name + ":orders", "of " + name, 3, 5_000)
                .offset();
        String line = json("{'stream':'tenant:%s:keyed','message':'of %<s','key':'shared'}".formatted(name));
        client.send(client.request("/api/v1/appends")
                .header("Content-Type", "application/x-ndjson")
                .POST(HttpRequest.BodyPublishers.ofString(line))
                .build());
        String consumer = "/consumers/" + name + "-billing";
        post(client, consumer + "/rewind", "{'to':'start','streams':'tenant:" + name + ":*'}");
        post(client, consumer + "/errors", "{'" + offset + "':'error of " + name + "'}");
        post(client, consumer + "/set-aside", "{'offset':" + offset + "}");
        return offset;
    }

    static Stream<String> requests() {
        return REQUESTS.lines();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void shouldRevealNothingOfAnotherTenant(String row) {
        String[] cells = row.split(" *\\| *");
        for (Member node : List.of(primary, secondary)) {
            TOKENS.forEach((roles, token) -> {
                Response response = send(node, token, cells[0], cells[1]);
                String who = "[%s] at %s: %s".formatted(roles, node.url(), response.status());

                if (ALL.equals(roles)) {
                    assertThat(cells[2]).as("%s %s", who, response.body()).startsWith("" + response.status());
                }
                if (row.contains(OTHER)) {
                    Response wrong =
                            send(node, token, cells[0].replace(OTHER, NOBODY), cells[1].replace(OTHER, NOBODY));
                    assertThat(response.status()).as(who).isEqualTo(wrong.status());
                    assertThat(response.headers() + response.body())
                            .as(who)
                            .isEqualTo((wrong.headers() + wrong.body()).replace(NOBODY, OTHER));
                } else {
                    assertThat((response.headers() + response.body()).lines().filter(line -> line.contains(OTHER)))
                            .as(who)
                            .isEmpty();
                }
            });
        }
        if (cells[2].endsWith("admin")) {
            assertThat(send(primary, cluster.tokens.of("log-admin"), cells[0], cells[1])
                            .body())
                    .contains(OTHER);
        }
    }

    @Test
    void shouldShowATenantItsOwnRules() {
        for (Member node : List.of(primary, secondary)) {
            for (String path : List.of("/cluster", "/cluster/primary")) {
                assertThat(send(node, TOKENS.get(READER), "GET " + path, "").body())
                        .contains(json("'expire':['tenant:acme:mail-*=10y','tenant:*=30y'],'rulesFiltered':true"));
            }
        }
    }

    private static Answer post(LogClient client, String path, String body) {
        Answer answer = client.post("/api/v1" + path, json(body));
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer;
    }

    /** Replaces single quotes, the backticks of JSON inside a string, and the names of offsets. */
    private static String json(String text) {
        String json = text.replace('\'', '"').replace("`", "\\\"");
        for (Map.Entry<String, Long> offset : OFFSETS.entrySet()) {
            json = json.replace(offset.getKey(), offset.getValue().toString());
        }
        return json;
    }

    /** @param content a body, the media type to accept, or empty text */
    private static Response send(Member node, String token, String call, String content) {
        String[] words = json(call).split(" ");
        String path = words[1].startsWith("//") ? words[1].substring(1) : "/api/v1" + words[1];
        HttpRequest.Builder request = new LogClient(node.url()).request(path);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (content.startsWith("{")) {
            request.header("Content-Type", path.endsWith("/appends") ? "application/x-ndjson" : "application/json")
                    .method(words[0], HttpRequest.BodyPublishers.ofString(json(content)));
        } else {
            request.header("Accept", content.isEmpty() ? "*/*" : content)
                    .method(words[0], HttpRequest.BodyPublishers.noBody());
        }
        HttpResponse<Stream<String>> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join();
        String headers = response.headers().map().entrySet().stream()
                .filter(header -> !"date".equalsIgnoreCase(header.getKey()))
                .map(header -> header + "\n")
                .collect(Collectors.joining());
        // An event stream has no end, so it is read up to the wide erasure, whose reason names the other tenant.
        boolean isEndless = "text/event-stream".equals(content);
        StringBuilder body = new StringBuilder();
        try (Stream<String> lines = response.body()) {
            Iterator<String> rest = lines.iterator();
            while (!(isEndless && body.indexOf("\"erasure\":true") >= 0) && rest.hasNext()) {
                body.append(rest.next()).append('\n');
            }
        }
        return new Response(response.statusCode(), headers, body.toString());
    }
}
