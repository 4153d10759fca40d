package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.Spreadsheet;
import jakarta.json.Json;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Filters and exports at a secondary, with TLS and tokens. */
@Timeout(240)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class SearchIT {

    private record Event(long offset, String stream, String by, String type, String to) {}

    private static final Map<String, Predicate<Event>> SOURCES = Map.of(
            "entries?", event -> true,
            "entries?prefix=order-&", event -> event.stream().startsWith("order-"),
            "streams/order-1?", event -> "order-1".equals(event.stream()));

    private static final Map<String, Predicate<Event>> FILTERS = Map.of(
            "where=type=refunded",
            event -> "refunded".equals(event.type()),
            "where=type=PAID&where=to.mail=bob@example.org&case=ignore",
            event -> "paid".equals(event.type()) && event.to().startsWith("bob"),
            "contains=" + URLEncoder.encode("zoë+1@", UTF_8) + "&erased=show",
            event -> event.to().startsWith("zo"),
            "by=payments",
            event -> "payments".equals(event.by()));

    /** The entries that are neither erased nor trimmed. */
    private final List<Event> events = new ArrayList<>();

    @TempDir
    private Path folder;

    private SecuredCluster cluster;
    private LogClient primary;
    private Member secondary;

    @BeforeEach
    void start(SecuredCluster shared) {
        cluster = shared;
        Member leader = cluster.awaitPrimary();
        primary = leader.admin();
        secondary = cluster.members.stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow();
        assertThat(primary.post("/api/test/clean", "").status()).isEqualTo(200);
    }

    private void fill() {
        Random random = new Random(1);
        for (int batch = 0; batch < 12; batch++) {
            String by = batch % 3 == 0 ? "payments" : "orders";
            JsonArrayBuilder entries = Json.createArrayBuilder();
            long first = events.size();
            for (int i = 0; i < 250; i++) {
                Event event = new Event(
                        first + i,
                        List.of("order-1", "order-2", "mail-1").get(random.nextInt(3)),
                        by,
                        random.nextInt(20) == 0 ? "refunded" : "paid",
                        random.nextInt(9) == 0 ? "zo\\u00eb+1@example.org" : "bob@example.org");
                events.add(event);
                entries.add(Json.createObjectBuilder()
                        .add("stream", event.stream())
                        .add(
                                "message",
                                "{\"type\": \"%s\", \"to\": {\"mail\": \"%s\"}}".formatted(event.type(), event.to())));
            }
            String body = Json.createObjectBuilder()
                    .add("entries", entries)
                    .add("w", 3)
                    .build()
                    .toString();
            assertThat(primary.with(cluster.tokens.named(by, "log-writer"))
                            .post("/api/v1/append", body)
                            .offset())
                    .isEqualTo(first);
        }
    }

    private long append(String stream, String message) {
        return primary.with(cluster.tokens.named("payments", "log-writer"))
                .append(stream, message, 3, 5_000)
                .offset();
    }

    private void eraseAndTrim() {
        assertThat(primary.post("/api/v1/erase", "{\"streams\":\"order-1\",\"before\":1500}")
                        .status())
                .isEqualTo(200);
        assertThat(primary.post("/api/v1/trim", "{\"before\":500}").status()).isEqualTo(200);
        await().until(() -> secondary.admin().cluster().getInt("start") == 500);
        events.removeIf(event -> event.offset() < 500 || event.offset() < 1_500 && "order-1".equals(event.stream()));
    }

    @Test
    void shouldSelectTheSameEntriesInEveryKindOfReadAlsoAfterAnErasureAndATrim() {
        fill();
        checkAllReads(false);
        eraseAndTrim();
        checkAllReads(true);
    }

    private void checkAllReads(boolean lacksErased) {
        SOURCES.forEach((source, isIn) -> FILTERS.forEach((filter, matches) -> {
            String path = "/api/v1/" + source + filter + "&level=linearizable";
            List<Long> expected = offsets(isIn.and(matches));
            List<Long> reversed = new ArrayList<>(expected);
            Collections.reverse(reversed);
            Answer lines = lines(path);

            assertThat(expected).hasSizeGreaterThan(7);
            assertThat(offsets(lines.body())).as(path).isEqualTo(expected);
            assertThat(lines.headers().containsKey("log-erased")).as(path).isEqualTo(lacksErased);
            assertThat(offsets(lines(path + "&limit=7").body())).as(path).isEqualTo(expected.subList(0, 7));
            assertThat(offsets(lines(path + "&before=" + expected.get(5)).body()))
                    .as(path)
                    .isEqualTo(expected.subList(0, 5));
            assertThat(pages(path + "&limit=400&limitBytes=20000")).as(path).isEqualTo(expected);
            assertThat(pages(path + "&limit=400&order=newest")).as(path).isEqualTo(reversed);
        }));
    }

    private List<Long> offsets(Predicate<Event> isSelected) {
        return events.stream().filter(isSelected).map(Event::offset).toList();
    }

    private static List<Long> offsets(String lines) {
        return lines.lines()
                .filter(line -> line.startsWith("{"))
                .map(line -> Long.valueOf(line.split("[:,]", 3)[1]))
                .toList();
    }

    private Answer lines(String path) {
        LogClient node = secondary.admin();
        return node.send(
                node.request(path).header("Accept", "application/x-ndjson").build());
    }

    private List<Long> pages(String path) {
        List<Long> offsets = new ArrayList<>();
        for (String from = ""; ; ) {
            JsonObject page = secondary.admin().get(path + from).json();
            page.getJsonArray("entries")
                    .forEach(entry -> offsets.add((long) entry.asJsonObject().getInt("offset")));
            if (!page.getBoolean("more", page.getInt("next") < page.getInt("committed"))) {
                return offsets;
            }
            from = "&from=" + page.getInt("next");
        }
    }

    @Test
    void shouldEndAPageAtItsLimitOfBytes() {
        List.of("aaaa", "bbbb", "cccc").forEach(message -> append("s", message));

        assertThat(List.of("entries?", "entries?prefix=s&", "streams/s?"))
                .map(source -> secondary
                        .admin()
                        .get("/api/v1/" + source + "level=linearizable&limitBytes=5")
                        .json())
                .allSatisfy(page -> assertThat(page.getJsonArray("entries")).hasSize(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"order-1", "order-*", ""})
    void shouldFollowTheMatchesAndTheErasures(String streams) {
        List<String> seen = new CopyOnWriteArrayList<>();
        append("order-1", "{\"n\":1}");
        try (io.replicatedlog.client.LogClient log = io.replicatedlog.client.LogClient.builder(secondary.url())
                .sslContext(cluster.trust)
                .token(() -> cluster.tokens.of("log-reader"))
                .build()) {
            (streams.isEmpty() ? log.feed() : log.feed(streams))
                    .withErasures()
                    .where("n", "1")
                    .follow(Bookmark.START, event -> {
                        if (event instanceof FeedEvent.Entry entry) {
                            seen.add(entry.erasure() ? "erasure" : entry.message());
                        }
                    });
            await().atMost(Duration.ofSeconds(30)).until(() -> seen.size() == 1);
            append("order-1", "{\"n\":2}");
            primary.post("/api/v1/erase", "{\"streams\":\"order-1\"}");
            append("order-1", "{\"n\": 1}");

            await().untilAsserted(() -> assertThat(seen).containsExactly("{\"n\":1}", "erasure", "{\"n\": 1}"));
        }
    }

    @Test
    void shouldShowALimitedTokenOnlyItsStreamsAndExplainAMistake() {
        append("mail-1", "secret");
        LogClient support = secondary.admin().with(cluster.tokens.named("support", "log-reader:order-*"));

        assertThat(support.get("/api/v1/entries?prefix=order-&contains=secret")
                        .json()
                        .getJsonArray("entries"))
                .isEmpty();
        assertThat(List.of("entries?contains=secret", "entries?prefix=&by=payments", "streams/mail-1?where=a=1&as=csv"))
                .allSatisfy(path ->
                        assertThat(support.get("/api/v1/" + path).status()).isEqualTo(403));
        Map.of(
                        "where=type", "type=refunded",
                        "contains=Zo%EB", "UTF-8",
                        "by=a&by=b", "send one value",
                        "by=a&level=local", "committed",
                        "by=a&from=last", "order=newest",
                        "field=a", "as=csv",
                        "as=csv&zone=Berlin", "Europe/Berlin",
                        "as=csv&order=newest", "pages of JSON")
                .forEach((query, cause) -> {
                    Answer refusal = support.get("/api/v1/streams/order-1?" + query);
                    assertThat(refusal.status()).as(query).isEqualTo(400);
                    assertThat(refusal.json().getString("detail")).contains(cause);
                });
    }

    private String read(String options) {
        return cluster.command("read " + options, "log-reader")
                .with("TZ", ":/usr/share/zoneinfo/Asia/Tokyo")
                .output();
    }

    @Test
    void shouldFindTheSameWithTheCommandInABackupAndAfterARestart() {
        fill();
        eraseAndTrim();
        Path backup = folder.resolve("backup");
        cluster.command("backup " + backup, "log-admin").output();
        cluster.members.forEach(member -> member.node().kill());
        cluster.start();
        List<Long> expected = offsets(event -> "refunded".equals(event.type()) && "payments".equals(event.by()));
        String search = "--where type=refunded --by payments --json --since yesterday";

        String found = read(search);

        assertThat(offsets(found)).isEqualTo(expected);
        assertThat(found)
                .contains("T00:00:00+09:00", "Erased entries cannot be searched", "before offset 500 are trimmed");
        assertThat(offsets(read(search + " --backup " + backup))).isEqualTo(expected);
        assertThat(offsets(read(search + " --last 3")))
                .isEqualTo(expected.subList(expected.size() - 3, expected.size()));
        assertThat(read("--contains BOB@")).contains("No entry matches", "--ignore-case");
        assertThat(offsets(read("mail-1 --contains BOB@ -i --json")))
                .isEqualTo(offsets(
                        event -> "mail-1".equals(event.stream()) && event.to().startsWith("bob")));
        checkAllReads(true);
    }

    @Test
    void shouldTakeTheNewestEntriesOnlyFromTheRangeOfTime() {
        append("s", "too early");
        Instant since = Instant.now().plusMillis(5);
        await().until(() -> Instant.now().isAfter(since));
        long offset = append("s", "one\n\u202Etwo");

        assertThat(read("--last 5 --table --since " + since))
                .matches("offset +time \\(Asia/Tokyo\\) +stream +writer +message\n" + offset
                        + " +20[0-9-]+ [0-9:]+ +s +payments +one\\\\n\\\\u202etwo\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveASpreadsheetProgramTextAsTextAndNumbersAsNumbers(boolean isGerman) throws IOException {
        append("order-1", """
                {"name":"Zoë; \\"Z\\",\\n2","sum":"=1+1","amount":-12.50,"iban":12345678901234567890,"zip":"01067","phone":"+49 30 1",\
                "version":"1.10","day":"Mar 1","tag":"1. März","hour":"5 pm","word":"true"}""");
        String fields = "name,sum,amount,iban,zip,phone,version,day,tag,hour,word";

        Path file = Files.writeString(
                folder.resolve("export.csv"), read("--csv --fields " + fields + (isGerman ? " --decimal-comma" : "")));

        assertThat(secondary
                        .admin()
                        .get("/api/v1/entries?as=csv&zone=Asia/Tokyo&field=" + fields.replace(",", "&field=")
                                + (isGerman ? "&decimal=comma" : ""))
                        .body())
                .isEqualTo(Files.readString(file))
                .startsWith("\uFEFF");
        List<String> cells = Spreadsheet.open(file, isGerman).get(1);
        assertThat(cells.get(1)).startsWith("date:20");
        assertThat(cells.subList(2, cells.size()))
                .containsExactly(
                        "string:order-1",
                        "string:payments",
                        "string:Zoë; \"Z\",\n2",
                        "string:'=1+1",
                        "float:-12.5",
                        "string:12345678901234567890",
                        "string:01067",
                        "string:+49 30 1",
                        "string:1.10",
                        "string:Mar 1",
                        "string:1. März",
                        "string:5 pm",
                        "string:true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetASpreadsheetProgramSumComputedAmounts(boolean isGerman) throws IOException {
        for (String amount : List.of("10", "59.699999999999996", "1e-05", "-1.25E2", "1e3", "0.30000000000000004")) {
            append("order-1", "{\"name\":\"Jose\u0301\",\"rate\":12.50,\"amount\":" + amount + "}");
        }
        append("order-1", "{\"name\":\"José\",\"rate\":12.51,\"amount\":7}");
        String export = secondary
                .admin()
                .get("/api/v1/entries?as=csv&level=linearizable&field=amount&where=rate=12.5&where=name=Jos%C3%A9"
                        + (isGerman ? "&decimal=comma" : ""))
                .body();

        Path file = Files.writeString(folder.resolve("sum.csv"), export + "=SUM(E2:E7)\r\n");

        assertThat(Spreadsheet.open(file, isGerman).get(7)).containsExactly("float:945.00001");
    }
}
