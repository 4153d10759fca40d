package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.settings.NodeConfig;
import jakarta.ws.rs.core.MediaType;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bodies and the messages of the appends that they become. */
class EventFormatTest {

    private final Map<String, List<String>> headers = new HashMap<>();
    private NodeConfig.Bounds bounds = Entries.bounds(Map.of());
    private boolean keepsInvalid;
    private Optional<Map<String, String>> keptHeaders = Optional.empty();
    private Events.Invalid invalid;
    private List<byte[]> appends;
    private Optional<String> id;

    /** In the table, ~ is a line feed, ^ a carriage return, and & separates events. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json      | {"a": 1.10, "b":12345678901234567890} | {"a": 1.10, "b":12345678901234567890}
            application/json      | [{"a":1}, [2, 3] ,"ü\\"",-4e2,null]   | {"a":1}&[2, 3]&"ü\\""&-4e2&null
            application/x-ndjson  | {"a":1}^~~{"b":2}{"c":3} 4~true       | {"a":1}&{"b":2}&{"c":3}&4&true
            application/x+json    | {~"a":1~}                             | {~"a":1~}
            application/json      | []                                    | ''
            application/json      | ' ~'                                  | ''
            text/plain            | {"a":1}~{"b":2}~                      | {"a":1}&{"b":2}
            text/plain            | {"a":1}~and text^~                    | {"a":1}~and text
            text/plain            | {main} started~{main} stopped         | {main} started~{main} stopped
            application/vnd.serilog.clef | {"@m":"a"}^~{"@m":"b"}         | {"@m":"a"}&{"@m":"b"}
            text/plain            | [1,2]                                 | [1,2]
            text/plain            | failed~\tat Till.pay~                 | failed~\tat Till.pay
            application/x-www-form-urlencoded | 100% a+b=c                | 100% a+b=c
            application/json      | {"items":[{"a":1},{"b":2}],"kind":"EventList","apiVersion":"audit.k8s.io/v1"} | {"a":1}&{"b":2}
            application/json      | {"kind":"EventList","apiVersion":"v1","items":[1]} | {"kind":"EventList","apiVersion":"v1","items":[1]}
            """)
    void shouldFindTheEventsOfABody(String type, String body, String events) {
        for (boolean keeps : List.of(false, true)) {
            keepsInvalid = keeps;

            assertThat(String.join("&", decode(type, null, false, lines(body).getBytes(UTF_8))))
                    .isEqualTo(lines(events));
            assertThat(invalid.keptAsText()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"a~ b", "a^~ b^~", "~a~~ ~ b~", "a^ b^"})
    void shouldSplitLinesHoweverTheyEnd(String body) {
        assertThat(decode("text/plain", null, true, lines(body).getBytes(UTF_8)))
                .containsExactly("a", " b");
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false,",
        "UTF-8, true,",
        "UTF-8, true, ISO-8859-1",
        "UTF-16LE, true,",
        "UTF-16BE, true, UTF-8",
        "UTF-16LE, false, utf-16le",
        "UTF-32LE, true,",
        "ISO-8859-1, false,",
        "windows-1252, false, windows-1252"
    })
    void shouldReadEveryEncodingAsTheSameText(String saved, boolean hasMark, String declared) {
        byte[] body = ((hasMark ? "\uFEFF" : "") + "{\"who\":\"Zoë\"}").getBytes(Charset.forName(saved));

        assertThat(decode("application/json", declared, false, body)).containsExactly("{\"who\":\"Zoë\"}");
        assertThat(decode("text/plain", declared, true, body)).containsExactly("{\"who\":\"Zoë\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json         | {"a":1}~{"b":        | cut off at line 2
            text/plain               | {"a":1}~{"b":        | cut off at line 2
            application/json         | [1,2                 | cut off at line 1
            application/json         | {"a":"text           | cut off at line 1
            application/json         | {"a":1}~~{b:2}       | Invalid JSON at line 3, column 2
            application/json         | {"a":1},{"b":2}      | Invalid JSON at line 1
            application/json         | {"a":"\\x"}          | Invalid JSON at line 1
            application/octet-stream | a                    | JSON or text
            """)
    void shouldNameTheCauseAndThePlaceOfARefusal(String type, String body, String cause) {
        assertRefused(type, lines(body).getBytes(UTF_8), cause);
    }

    /** In the table, each character of a body is one byte. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json | [{"u":"JÃ¼rgen"},{"u":"café"}]  | {"u":"Jürgen"}&{"u":"café"}
            text/plain       | {"a":"ZoÃ«"}~{"cut":"ZoÃ« ZoÃ   | {"a":"Zoë"}&{"cut":"Zoë ZoÃ
            text/plain       | Ã«â¬~Ã«ÿþÃ«í¡¡Ã«À¯              | ëâ¬&ëÿþëí¡¡ëÀ¯
            """)
    void shouldChangeOnlyTheBytesThatAreNotUtf8(String type, String body, String events) {
        assertThat(String.join("&", decode(type, null, true, lines(body).getBytes(ISO_8859_1))))
                .isEqualTo(events);
    }

    @Test
    void shouldNotTakeZeroBytesBeforeALineForUtf16() {
        String line = "\0".repeat(100) + "started";

        assertThat(decode("text/plain", null, true, (line + "\n" + line).getBytes(UTF_8)))
                .containsExactly(line, line);
        assertRefused("text/plain", "a\nb".getBytes(Charset.forName("UTF-16BE")), "UTF-16");
        assertRefused("text/plain", "a\nb".getBytes(Charset.forName("UTF-32BE")), "UTF-16");
    }

    static Stream<Arguments> damagedLines() {
        return Stream.of(
                        "{\"n\":NaN}",
                        "{\"n\":",
                        "{\"n\":[1,",
                        "{\"n\":\"cut",
                        "{\"n\":\"\\",
                        "{n:1}",
                        "{\n \"n\": nan\n}")
                .flatMap(broken -> Stream.of("application/x-www-form-urlencoded", "text/plain", "application/x-ndjson")
                        .flatMap(type -> Stream.of(0, 1, 2).map(place -> Arguments.of(type, broken, place))));
    }

    @ParameterizedTest
    @MethodSource("damagedLines")
    void shouldGiveTheSameResultWhereverTheDamageIs(String type, String broken, int place) {
        List<String> events = new ArrayList<>(List.of("{\"n\":1}", "{\n \"n\": \"}\"\n}"));
        events.add(place, broken);
        byte[] body = (String.join("\n", events) + "\n").getBytes(UTF_8);

        assertRefused(type, body, "JSON");
        keepsInvalid = true;
        assertThat(decode(type, null, false, body)).isEqualTo(events);
        assertThat(invalid.keptAsText()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            [{"a":1},{"r":nan},{"b":"],\\""}]     | 1 | {"a":1}&{"r":nan}&{"b":"],\\""}
            [~{"a":1},~{"r":"cut~{"b":[2]}~]      | 1 | {"a":1}&{"r":"cut&{"b":[2]}
            [{"a":1}, inf ,[2,3],"x,"]            | 1 | {"a":1}&inf&[2,3]&"x,"
            [{"a":1},{"b":                        | 1 | {"a":1}&{"b":
            [{"a":1}                              | 0 | {"a":1}
            [{"a":1},{"b":~[{"c":3}]              | 1 | {"a":1}&{"b":&{"c":3}
            {"a":1}{"r":-inf} {"b":2}             | 1 | {"a":1}&{"r":-inf}&{"b":2}
            {"a":1}^~[INFO] up^~2026 down^~[1,2]  | 2 | {"a":1}&[INFO] up&2026 down&1&2
            {"a":1} and more~}~{"b":2}            | 2 | {"a":1} and more&}&{"b":2}
            {"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[{"a":1},{"b":x},{"c":3}]}~ | 1 | {"a":1}&{"b":x}&{"c":3}
            """)
    void shouldKeepTheGoodEventsOfADamagedBatch(String body, int broken, String events) {
        keepsInvalid = true;

        assertThat(String.join(
                        "&", decode("application/json", null, false, lines(body).getBytes(UTF_8))))
                .isEqualTo(events);
        assertThat(invalid.keptAsText()).isEqualTo(broken);
    }

    @Test
    void shouldKeepEveryLetterOfRandomDamage() {
        keepsInvalid = true;
        Random random = new Random(21);
        String characters = "{{}}[]\"\"\\,:\n\r ab\0";
        for (int i = 0; i < 3_000; i++) {
            String body = (i % 2 == 0 ? "[{" : "")
                    + random.ints(random.nextInt(30), 0, characters.length())
                            .mapToObj(at -> characters.substring(at, at + 1))
                            .collect(Collectors.joining());

            assertThat(String.join("", decode("application/json", null, false, body.getBytes(UTF_8)))
                            .replaceAll("[^ab]", ""))
                    .as(body)
                    .isEqualTo(body.replaceAll("[^ab]", ""));
        }
    }

    @Test
    void shouldKeepTheNeighboursOfAnEventThatIsTooDeepOrNoText() {
        keepsInvalid = true;
        String deep = "{\"a\":".repeat(300) + 1 + "}".repeat(300);

        assertThat(decode("application/json", null, false, ("[{}," + deep + ",{}]").getBytes(UTF_8)))
                .containsExactly("{}", deep, "{}");
        assertThat(decode("text/plain", null, true, "a\0b\0\nc".getBytes(UTF_8)))
                .containsExactly("a\0b\0", "c");
        assertThat(decode("text/plain", "windows-1252", true, new byte[] {(byte) 0x81, '\n', (byte) 0x80}))
                .containsExactly("\uFFFD", "€");
        assertRefused(
                "application/json",
                "[{},".concat("x,".repeat(DamagedJson.MAX_EVENTS)).getBytes(UTF_8),
                "200000");
    }

    /** The body of an append has room for fewer escapes than a message. */
    @ParameterizedTest
    @CsvSource({"x, 2", "€, 4", "🙂, 5", "'\"', 3", "\\, 3", "\\u0001, 8"})
    void shouldStoreAnOversizedEventOfABatchInPieces(String character, int pieces) {
        keepsInvalid = true;
        bounds = Entries.bounds(
                Map.of("replicatedlog.max-message-bytes", "200000", "replicatedlog.max-request-bytes", "331072"));
        String large = character.replace("\\u0001", "\1").repeat(200_001);
        byte[] body = ("a\n" + large + "\nb").getBytes(UTF_8);

        List<String> entries = decode("text/plain", null, true, body);

        assertThat(entries).hasSize(pieces + 2).startsWith("a").endsWith("b");
        assertThat(Entries.joined(entries.subList(1, pieces + 1))).isEqualTo(large);
        assertThat(entries).allMatch(entry -> entry.getBytes(UTF_8).length <= bounds.maxMessageBytes());
        assertThat(appends).allMatch(append -> append.length <= bounds.maxRequestBytes());
        assertThat(invalid.inPieces()).isOne();
        assertThat(decode("text/plain", null, true, body)).as("a retry").isEqualTo(entries);
    }

    @Test
    void shouldStoreAnEventWholeOrRejectItAtEveryLimit() {
        keepsInvalid = true;
        Random random = new Random(5);
        List<String> characters = List.of("a", "é", "€", "🙂", "\"", "\\", "\t", "\1");
        for (int limit = 90; limit < 200; limit++) {
            bounds = Entries.bounds(Map.of("replicatedlog.max-message-bytes", Integer.toString(limit)));
            String large = random.ints(300, 0, characters.size())
                    .mapToObj(characters::get)
                    .collect(Collectors.joining());
            byte[] body = ("a\n" + large).getBytes(UTF_8);

            if (limit < 107) {
                assertThatThrownBy(() -> decode("text/plain", null, true, body)).hasMessageContaining("Event 2 has");
            } else {
                List<String> entries = decode("text/plain", null, true, body);
                assertThat(Entries.joined(entries.subList(1, entries.size()))).isEqualTo(large);
            }
        }
    }

    /** In the table, # is 1.2 MB of text, and ~ a line feed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json                   | [1,{"a":"#"}]       | {"a":"#"}
            application/x-ndjson               | 1~{"a":~"#"}        | {"a":~"#"}
            application/x-ndjson               | 1~{"cut":"#         | {"cut":"#
            application/cloudevents-batch+json | [1,{"data":"#"}]    | {"data":"#"}
            application/json | {"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[1,{"a":"#"}]} | {"a":"#"}
            """)
    void shouldCutNothingInAnyKindOfBatch(String type, String body, String event) {
        keepsInvalid = true;

        List<String> entries = decode(type, null, false, enlarged(body).getBytes(UTF_8));

        assertThat(entries).hasSize(3).startsWith("1");
        assertThat(Entries.joined(entries.subList(1, 3))).isEqualTo(enlarged(event));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json             | {"a":"#"}    | false
            application/json             | [{"a":"#"}]  | false
            application/json             | {"cut":"#    | false
            application/cloudevents+json | {"data":"#"} | false
            text/plain                   | #~#          | false
            application/json             | {"a":"#"}    | true
            application/octet-stream     | #            | true
            """)
    void shouldRejectARequestWhoseOnlyEventIsOversized(String type, String body, boolean hasCloudEventHeaders) {
        keepsInvalid = true;
        if (hasCloudEventHeaders) {
            cloudEvent("ce-id", "1");
        }

        assertRefused(type, enlarged(body).getBytes(UTF_8), "replicatedlog.max-message-bytes");
    }

    private static String enlarged(String text) {
        return lines(text).replace("#", "x".repeat(1_200_000));
    }

    @Test
    void shouldStoreHeadersBesideEachEvent() {
        keepsInvalid = true;
        keptHeaders = Optional.of(KeptHeaders.of(
                "X-GitHub-Event, absent,x-who",
                Map.of("x-github-event", List.of("push"), "x-who", List.of("ZoÃ«", "\"b\""))::get));
        String start = "{\"headers\":{\"x-github-event\":\"push\",\"x-who\":\"Zoë, \\\"b\\\"\"},\"body\":";

        assertThat(decode("application/json", null, false, "{\"a\": 1.10}\n{\"r\":nan}".getBytes(UTF_8)))
                .containsExactly(start + "{\"a\": 1.10}}", start + "\"{\\\"r\\\":nan}\"}");
        String large = "x".repeat(bounds.maxMessageBytes()); // oversized only with its headers
        List<String> entries = decode("text/plain", null, true, ("a\n" + large).getBytes(UTF_8));
        assertThat(Entries.joined(entries.subList(1, entries.size()))).isEqualTo(start + '"' + large + "\"}");
        assertRefused("text/plain", large.getBytes(UTF_8), "Event 1 has");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization", "a, AUTHORIZATION ", "Cookie", "proxy-authorization", "", "a,", "*"})
    void shouldNeverStoreCredentials(String names) {
        assertThatThrownBy(() -> KeptHeaders.of(names, any -> List.of("secret")))
                .hasMessageContaining("without Authorization");
    }

    @Test
    void shouldRefuseWhatIsBeyondALimitOrNoText() {
        assertRefused("application/json", "[".repeat(1_000_000).getBytes(UTF_8), "deeper than 200 levels");
        assertRefused(
                "text/plain", "x".repeat(bounds.maxMessageBytes() + 1).getBytes(UTF_8), "Event 1 has 1048577 bytes");
        assertRefused("text/plain", "text".getBytes(Charset.forName("UTF-16LE")), "UTF-16");
        assertRefused("text/plain", new byte[] {0x1F, (byte) 0x8B, 8}, "Content-Encoding: gzip");
    }

    @Test
    void shouldMakeSeveralAppendsOfManyEvents() {
        List<String> events =
                decode("text/plain", null, true, "\"\\\u0001\n".repeat(25_000).getBytes(UTF_8));

        assertThat(events).hasSize(25_000).containsOnly("\"\\\u0001");
        assertThat(appends).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            application/json         | [1, 2.0] | "data":[1, 2.0]}
            text/plain               | a "b"    | "data":"a \\"b\\""}
            application/octet-stream | ÿ        | "data_base64":"/w=="}
            """)
    void shouldStoreABinaryCloudEventInItsStructuredForm(String type, String body, String end) {
        Map.of("Ce-Specversion", "1.0", "ce-id", "1", "ce-source", "/shop", "ce-type", "Zo%C3%AB")
                .forEach((name, value) -> headers.put(name, List.of(value)));

        assertThat(decode(type, null, false, body.getBytes(ISO_8859_1)))
                .containsExactly("{\"id\":\"1\",\"source\":\"/shop\",\"specversion\":\"1.0\",\"type\":\"Zoë\"," + end);
        Optional<String> binary = id;
        headers.clear();
        decode("application/cloudevents+json", null, false, "{\"source\":\"/shop\",\"id\":\"1\"}".getBytes(UTF_8));
        assertThat(id).isPresent().isEqualTo(binary);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            "a \\"b\\" \\\\ $1" | a \\"b\\" \\\\ $1
            "Zo%C3%ab"          | Zoë
            %22a%22             | \\"a\\"
            %2541 100%          | %41 100%
            "a" or "b"          | \\"a\\" or \\"b\\"
            Zoë                 | Zoë
            ZoÃ«                | Zoë
            """)
    void shouldDecodeTheHeadersOfACloudEvent(String value, String json) {
        cloudEvent("ce-subject", value);

        assertThat(decode("text/plain", null, false, new byte[0]))
                .singleElement()
                .asString()
                .contains("\"subject\":\"" + json + "\",");
    }

    @ParameterizedTest
    @CsvSource({"ce-subject, %C0%A0, UTF-8", "ce-id, %E9, UTF-8", "ce-id, '', ce-id", "ce-type, '\"\"', ce-type"})
    void shouldRefuseAnInvalidAttributeOfACloudEvent(String header, String value, String cause) {
        cloudEvent(header, value);

        assertRefused("application/json", "{}".getBytes(UTF_8), cause);
        assertThat(decode("application/cloudevents+json", null, false, "{}".getBytes(UTF_8)))
                .as("the structured mode ignores the headers")
                .hasSize(1);
        assertRefused("application/cloudevents+json", "{\"source\":\"/\",\"id\":\"\"}".getBytes(UTF_8), "empty");
    }

    @Test
    void shouldKeepTheBrokenDataOfACloudEventAsText() {
        cloudEvent("ce-id", "1");
        assertRefused("application/json", "{nan}".getBytes(UTF_8), "Invalid JSON");
        keepsInvalid = true;

        assertThat(decode("application/json", null, false, "{nan}".getBytes(UTF_8)))
                .singleElement()
                .asString()
                .endsWith("\"data\":\"{nan}\"}");
        assertThat(invalid.keptAsText()).isOne();
    }

    private void cloudEvent(String header, String value) {
        Stream.of("specversion", "id", "source", "type").forEach(name -> headers.put("ce-" + name, List.of("1.0")));
        headers.put(header, List.of(value));
    }

    private void assertRefused(String type, byte[] body, String cause) {
        assertThatThrownBy(() -> decode(type, null, false, body))
                .isInstanceOf(BadRequestProblem.class)
                .hasMessageContaining(cause);
    }

    private static String lines(String text) {
        return text.replace('~', '\n').replace('^', '\r');
    }

    private List<String> decode(String type, String charset, boolean splitsLines, byte[] body) {
        EventParts bodies = new EventParts(bounds, Entries.FRAME_BYTES, any -> {});
        Events events = new Events(bodies, keepsInvalid, keptHeaders, any -> {});
        String[] names = type.split("/");
        id = EventFormat.of(new MediaType(names[0], names[1], charset), splitsLines, headers)
                .decode(body, events, any -> {});
        invalid = events.invalid();
        appends = Entries.asForwarded(events.finish());
        return Entries.of(appends);
    }
}
