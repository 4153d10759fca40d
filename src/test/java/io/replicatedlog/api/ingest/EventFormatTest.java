package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.runtime.NodeConfigReader;
import jakarta.json.Json;
import jakarta.json.JsonString;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bodies and the messages of the appends that they become. */
class EventFormatTest {

    private static final NodeConfig.Bounds BOUNDS = new NodeConfigReader(
                    name -> Optional.empty(), 1 << 30, type -> false)
            .read()
            .bounds();

    private final Map<String, List<String>> headers = new HashMap<>();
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
            text/plain            | [1,2]                                 | [1,2]
            text/plain            | failed~\tat Till.pay~                 | failed~\tat Till.pay
            application/x-www-form-urlencoded | 100% a+b=c                | 100% a+b=c
            application/json      | {"items":[{"a":1},{"b":2}],"kind":"EventList","apiVersion":"audit.k8s.io/v1"} | {"a":1}&{"b":2}
            application/json      | {"kind":"EventList","apiVersion":"v1","items":[1]} | {"kind":"EventList","apiVersion":"v1","items":[1]}
            """)
    void shouldFindTheEventsOfABody(String type, String body, String events) {
        assertThat(String.join("&", decode(type, null, false, lines(body).getBytes(UTF_8))))
                .isEqualTo(lines(events));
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

    @Test
    void shouldNotLetOneBadLineChangeTheOthers() {
        byte[] body = "{\"a\":\"Zo\u00c3\u00ab\"}\n{\"cut\":\"Zo\u00c3".getBytes(ISO_8859_1);

        assertThat(decode("text/plain", null, true, body)).containsExactly("{\"a\":\"Zoë\"}", "{\"cut\":\"Zo\u00c3");
    }

    @Test
    void shouldRefuseWhatIsBeyondALimitOrNoText() {
        assertRefused("application/json", "[".repeat(1_000_000).getBytes(UTF_8), "deeper than 200 levels");
        assertRefused(
                "text/plain", "x".repeat(BOUNDS.maxMessageBytes() + 1).getBytes(UTF_8), "Event 1 has 1048577 bytes");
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

    private void assertRefused(String type, byte[] body, String cause) {
        assertThatThrownBy(() -> decode(type, null, false, body))
                .isInstanceOf(BadRequestProblem.class)
                .hasMessageContaining(cause);
    }

    private static String lines(String text) {
        return text.replace('~', '\n').replace('^', '\r');
    }

    private List<String> decode(String type, String charset, boolean splitsLines, byte[] body) {
        AppendBodies bodies = new AppendBodies(BOUNDS, "", any -> {});
        String[] names = type.split("/");
        id = new EventFormat(
                        new MediaType(names[0], names[1], charset),
                        splitsLines,
                        CloudEvent.of(headers),
                        BOUNDS.maxMessageBytes())
                .decode(body, bodies, any -> {});
        appends = bodies.finish();
        return appends.stream()
                .flatMap(json -> Json.createReader(new ByteArrayInputStream(json))
                        .readObject()
                        .getJsonArray("messages")
                        .getValuesAs(JsonString::getString)
                        .stream())
                .toList();
    }
}
