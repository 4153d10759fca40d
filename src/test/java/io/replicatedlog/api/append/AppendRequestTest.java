package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.refuses;
import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Requests;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.reading.EntryJson;
import io.replicatedlog.reading.TextOutput;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.system.fixture.ApiDescription;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AppendRequestTest {

    private static final NodeConfig CONFIG = Requests.config();
    private static final int NODES = 3;

    @Test
    void shouldUseTheDefaultsForAMessageWithoutOptions() {
        Checked read = parse("{\"message\":\"hello\"}");

        assertThat(texts(read)).containsExactly("hello");
        assertThat(read.request().isBulk()).isFalse();
        assertThat(read.w()).isEqualTo(WriteQuorum.majority(3));
        assertThat(read.request().timeoutMs()).isEmpty();
    }

    @Test
    void shouldReadAllOptions() {
        Checked read = parse(" {\"timeoutMs\":3000,\r\n\t\"w\":3,\"message\":\"hello\"} \n");

        assertThat(texts(read)).containsExactly("hello");
        assertThat(read.w()).isEqualTo(new WriteQuorum(3));
        assertThat(read.request().timeoutMs()).hasValue(3_000);
    }

    @ParameterizedTest
    @CsvSource({"all,3", "1,1", "3,3", "+3,3"})
    void shouldUseTheConfiguredDefaultWriteConcern(String configured, int nodes) {
        NodeConfig config = config(configured);

        assertThat(json(utf8("{\"message\":\"a\"}"), config, NODES).w().nodes()).isEqualTo(nodes);
    }

    /** The members may differ from the configured ones. */
    @Test
    void shouldCountTheCurrentMembers() {
        byte[] all = utf8("{\"message\":\"a\",\"w\":\"all\"}");
        byte[] five = utf8("{\"message\":\"a\",\"w\":5}");
        byte[] byDefault = utf8("{\"message\":\"a\"}");

        assertThat(json(all, CONFIG, 5).w()).isEqualTo(new WriteQuorum(5));
        assertThat(json(five, CONFIG, 5).w()).isEqualTo(new WriteQuorum(5));
        assertThat(json(byDefault, CONFIG, 5).w()).isEqualTo(WriteQuorum.majority(5));
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> json(five, CONFIG, 4));
        assertThat(lines(utf8("\"a\""), "5", null, CONFIG, 5).w()).isEqualTo(new WriteQuorum(5));
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> lines(utf8("\"a\""), "5", null, CONFIG, 4));
    }

    /** The client named no write concern, so the request must not fail because an operator has removed a member. */
    @Test
    void shouldCapTheDefaultWriteConcernAtTheNumberOfMembers() {
        NodeConfig config = config("3");
        byte[] append = utf8("{\"message\":\"a\"}");

        assertThat(json(append, config, 2).w()).isEqualTo(new WriteQuorum(2));
        assertThat(lines(utf8("\"a\""), null, null, config, 1).w()).isEqualTo(new WriteQuorum(1));
        assertThat(json(append, config, 5).w()).isEqualTo(new WriteQuorum(3));
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> json(utf8("{\"message\":\"a\",\"w\":3}"), config, 2));
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,3", "'\"majority\"',2", "'\"all\"',3"})
    void shouldAcceptEveryWriteConcern(String w, int nodes) {
        assertThat(parse("{\"message\":\"a\",\"w\":" + w + "}").w().nodes()).isEqualTo(nodes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0",
                "-1",
                "-0",
                "4",
                "1099511627776",
                "4294967297",
                "18446744073709551617",
                "2.5",
                "2.0",
                "2e0",
                "1e999999999",
                "\"most\"",
                "\"2\"",
                "\"\"",
                "\"ALL\"",
                "[1]",
                "[]",
                "{}",
                "{\"w\":1}",
                "null",
                "true"
            })
    void shouldRefuseAnInvalidWriteConcern(String w) {
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> parse("{\"message\":\"a\",\"w\":" + w + "}"));
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> parse("{\"w\":" + w + ",\"message\":\"a\"}"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3_000, Requests.MAX_WAIT_MS})
    void shouldAcceptATimeoutWithinItsBounds(int timeoutMs) {
        assertThat(parse("{\"message\":\"a\",\"timeoutMs\":" + timeoutMs + "}")
                        .request()
                        .timeoutMs())
                .hasValue(timeoutMs);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-1", "60001", "4294967296", "1e3", "1.5", "99999999999999999999", "\"3000\"", "null", "[]", "{}"
            })
    void shouldRefuseAnInvalidTimeout(String timeoutMs) {
        refuses(ProblemType.INVALID_TIMEOUT, () -> parse("{\"message\":\"a\",\"timeoutMs\":" + timeoutMs + "}"));
    }

    @Test
    void shouldAcceptAnyTextUnchanged() {
        assertThat(message("\"\"")).isEmpty();
        assertThat(message("\"\\u0000\"")).isEqualTo("\u0000");
        assertThat(message("\"say \\\"hi\\\" \\\\ \\/ \\b\\f\\n\\r\\t\"")).isEqualTo("say \"hi\" \\ / \b\f\n\r\t");
        assertThat(message("\"\ud83d\ude00 gr\u00fc\u00df\"")).isEqualTo("\ud83d\ude00 gr\u00fc\u00df");
        assertThat(message("\"\\ud83d\\uDE00\"")).isEqualTo("\ud83d\ude00");
        assertThat(message("\" \u2028\ufeff\uffff \"")).isEqualTo(" \u2028\ufeff\uffff ");
        assertThat(message("\"" + "x".repeat(500_000) + "\"")).hasSize(500_000).containsOnlyOnce("x".repeat(500_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "1", "1.5", "true", "[]", "[\"a\"]", "{}", "{\"a\":1}"})
    void shouldRefuseAMessageThatIsNoText(String message) {
        refuses(ProblemType.INVALID_MESSAGE, () -> message(message));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\ud83d", "\\ude00", "a\\ud83d", "\\ud83dx", "\\ude00\\ud83d", "\\ud83d\\ud83d\\ude00"})
    void shouldRefuseHalfOfASurrogatePair(String text) {
        refuses(ProblemType.INVALID_MESSAGE, () -> message("\"" + text + "\""));
    }

    @Test
    void shouldMeasureAMessageInBytesOfUtf8() {
        int max = Requests.MAX_MESSAGE_BYTES;
        for (String character : new String[] {"x", "\u00fc", "\u20ac", "\ud83d\ude00"}) {
            String fits = character.repeat(max / utf8(character).length);

            assertThat(message("\"" + fits + "\"")).isEqualTo(fits);
            refuses(ProblemType.TOO_LARGE, () -> message("\"" + fits + "x\""));
        }
    }

    /** A client would believe that an ignored option was applied, or that an ignored member was stored. */
    @ParameterizedTest
    @ValueSource(strings = {"W", "timeout", "idempotencyKey", "user", ""})
    void shouldRefuseUnknownMembers(String member) {
        assertThatThrownBy(() -> parse("{\"message\":\"a\",\"" + member + "\":3}"))
                .isInstanceOfSatisfying(
                        BadRequestProblem.class,
                        refused -> assertThat(refused.type()).isEqualTo(ProblemType.BAD_REQUEST))
                .hasMessageStartingWith("Unknown parameter \"" + member + "\": ")
                .hasMessageContaining("timeoutMs");
        assertThatThrownBy(() -> lines("{\"message\":\"a\",\"" + member + "\":3}", null, null))
                .hasMessageStartingWith("Line 1: Unknown parameter \"" + member + "\": ");
    }

    @Test
    void shouldAcceptTheLinesThatAnotherLogReturned() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        TextOutput text = new TextOutput(written);
        EntryJson.write(new Entry(17, 3, 1_000, "", "copied"), false, text);
        text.flush();
        String entry = written.toString(UTF_8);

        assertThat(texts(lines(entry, null, null))).containsExactly("copied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"offset\":3,", "\"epoch\":3,"})
    void shouldRejectATimestampThatNoLogHasExported(String other) {
        assertThatThrownBy(() -> lines("\"a\"\n{" + other + "\"timestamp\":1000,\"message\":\"b\"}", null, null))
                .hasMessageContainingAll("Line 2", "replicated-log import");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"message\":\"a\",\"message\":\"a\"}",
                "{\"message\":\"a\",\"w\":1,\"w\":1}",
                "{\"message\":\"a\",\"x\":1,\"x\":2}",
                "{\"message\":\"a\",\"\\u006dessage\":\"b\"}"
            })
    void shouldRefuseAMemberThatComesTwice(String body) {
        refuses(ProblemType.BAD_REQUEST, () -> parse(body));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'message':'a',} | Invalid JSON at column 16: ",
                "{/*why*/'message':'a'} | Invalid JSON at column 2: ",
                "{'message':'a','w':Infinity} | Invalid JSON at column 20: ",
                "{N'message':'a'N'w':1} | Invalid JSON at line 3, column 3: ",
                "{'messages':['a']}} | Invalid JSON at column 19: ",
                "{'message':'a' | Incomplete JSON: "
            })
    void shouldNameThePlaceOfInvalidJson(String body, String place) {
        assertThatThrownBy(() -> parse(body.replace('\'', '"').replace('N', '\n')))
                .hasMessageStartingWith(place);
    }

    /** Editors and shells write them. */
    @Test
    void shouldSkipByteOrderMarks() {
        assertThat(texts(parse("\ufeff{\"message\":\"a\"}"))).containsExactly("a");
        assertThat(texts(parse("\ufeff{\"messages\":[\"a\",\"\ufeffb\"]}"))).containsExactly("a", "\ufeffb");
        assertThat(texts(lines("\ufeff\"a\"\n\ufeff{\"message\":\"b\"}\r\n\ufeff\n", null, null)))
                .as("files that were joined, and an empty one")
                .containsExactly("a", "b");
    }

    @Test
    void shouldNameUtf16() {
        for (Charset encoding : List.of(StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE)) {
            byte[] body = "\ufeff{\"message\":\"a\"}".getBytes(encoding);
            assertThatThrownBy(() -> json(body, CONFIG, NODES)).hasMessageContaining("UTF-16");
        }
    }

    @Test
    void shouldAcceptSeveralMessages() {
        Checked read = parse("{\"w\":3,\"messages\":[\"a\",\"\",\"gr\u00fc\u00df\"]}");

        assertThat(texts(read)).containsExactly("a", "", "gr\u00fc\u00df");
        assertThat(read.request().isBulk()).isTrue();
        assertThat(read.w()).isEqualTo(new WriteQuorum(3));
        assertThat(parse("{\"messages\":[\"one\"]}").request().isBulk()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"w\":1}",
                "{\"messages\":[]}",
                "{\"messages\":null}",
                "{\"messages\":\"a\"}",
                "{\"messages\":[\"a\",1]}",
                "{\"messages\":[[\"a\"]]}",
                "{\"messages\":[{\"message\":\"a\"}]}",
                "{\"messages\":[\"a\"],\"message\":\"b\"}",
                "{\"message\":\"b\",\"messages\":[\"a\"]}"
            })
    void shouldRefuseABodyWithoutMessages(String body) {
        refuses(ProblemType.INVALID_MESSAGE, () -> parse(body));
    }

    @Test
    void shouldAcceptAMessageOnEachLine() {
        Checked read = lines("\"a\"\n{\"message\":\"b\"}\r\n\n \t\n  \"c\\nd\"", "3", "30");

        assertThat(texts(read)).containsExactly("a", "b", "c\nd");
        assertThat(read.request().isBulk()).isTrue();
        assertThat(read.w()).isEqualTo(new WriteQuorum(3));
        assertThat(read.request().timeoutMs()).hasValue(30);
        assertThat(lines("\"a\"\n", "all", null).w()).isEqualTo(new WriteQuorum(3));
        assertThat(lines("\"a\"\n", null, null).w()).isEqualTo(WriteQuorum.majority(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "BAD_REQUEST | hello",
                "BAD_REQUEST | \"a\" \"b\"",
                "BAD_REQUEST | {\"message\":\"a\",\"w\":3}",
                "BAD_REQUEST | {\"message\":\"a\",\"timeoutMs\":3}",
                "BAD_REQUEST | {\"messages\":[\"a\"]}",
                "BAD_REQUEST | \"a",
                "BAD_REQUEST | {\"message\":\"a\"",
                "BAD_REQUEST | {\"message\":\"a\",\"message\":\"b\"}",
                "INVALID_MESSAGE | 1",
                "INVALID_MESSAGE | [\"a\"]",
                "INVALID_MESSAGE | {}",
                "INVALID_MESSAGE | {\"message\":null}",
                "INVALID_MESSAGE | \"\\ud83d\""
            })
    void shouldNameTheInvalidLine(ProblemType type, String line) {
        assertThatThrownBy(() -> lines("\"good\"\n\n" + line + "\n\"good\"\n", null, null))
                .isInstanceOfSatisfying(BadRequestProblem.class, refused -> {
                    assertThat(refused.type()).isEqualTo(type);
                    assertThat(refused).hasMessageStartingWith("Line 3: ");
                });
    }

    @Test
    void shouldRefuseInvalidUtf8AndTooManyLines() {
        byte[] wrong = utf8("\"a\"\n\"..\"\n");
        wrong[5] = (byte) 0xff;
        refuses(ProblemType.BAD_REQUEST, () -> lines(wrong, null, null, CONFIG, NODES));
        refuses(ProblemType.INVALID_MESSAGE, () -> lines("\n \n", null, null));
        int most = CONFIG.bounds().maxBatchEntries();
        assertThat(texts(lines("\"\"\n".repeat(most), null, null))).hasSize(most);
        refuses(ProblemType.TOO_LARGE, () -> lines("\"\"\n".repeat(most + 1), null, null));
        refuses(ProblemType.TOO_LARGE, () -> parse("{\"messages\":[" + "\"\",".repeat(most) + "\"\"]}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "4", "-1", "most", "2.0", "99999999999"})
    void shouldRefuseAnInvalidWriteConcernOfLines(String w) {
        refuses(ProblemType.INVALID_WRITE_CONCERN, () -> lines("\"a\"", w, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "60001", "1e3", "99999999999"})
    void shouldRefuseAnInvalidTimeoutOfLines(String timeoutMs) {
        refuses(ProblemType.INVALID_TIMEOUT, () -> lines("\"a\"", null, timeoutMs));
    }

    @Test
    void shouldAcceptTheExamplesOfTheDescription() {
        assertThat(examples("application~1json"))
                .isNotEmpty()
                .allSatisfy(body ->
                        assertThat(parse(body.toString()).request().messages()).isNotEmpty());
        assertThat(examples("application~1x-ndjson"))
                .isNotEmpty()
                .allSatisfy(body -> assertThat(texts(lines(((JsonString) body).getString(), null, null)))
                        .hasSize(2));
    }

    @Test
    void shouldNameTheStreamOfEachMessage() {
        assertThat(parse(
                                "{\"entries\":[{\"message\":\"1\"},{\"messages\":[\"2\",\"3\"],\"stream\":\"a\"},{\"message\":\"4\"}]}")
                        .request()
                        .streams()
                        .names())
                .containsExactly("", "a", "a", "");
        assertThat(parse("{\"messages\":[\"1\",\"2\"],\"stream\":\"a\"}")
                        .request()
                        .streams()
                        .names())
                .containsExactly("a", "a");
        assertThat(lines("\"1\"\n{\"stream\":\"a\",\"message\":\"2\"}\n\"3\"", null, null)
                        .request()
                        .streams()
                        .names())
                .containsExactly("", "a", "");
        assertThat(parse("{\"message\":\"1\"}").request().streams().names()).isEmpty();
    }

    @Test
    void shouldRefuseASecondFormAsSuchBehindAFullList() {
        String full = "\"\",".repeat(CONFIG.bounds().maxBatchEntries() - 1) + "\"\"";

        refuses(
                ProblemType.INVALID_MESSAGE,
                () -> parse("{\"messages\":[" + full + "],\"entries\":[{\"message\":\"a\"}]}"));
    }

    private static List<JsonValue> examples(String type) {
        return ApiDescription.DOCUMENT
                .getValue("/paths/~1api~1v1~1append/post/requestBody/content/" + type + "/examples")
                .asJsonObject()
                .values()
                .stream()
                .map(example -> example.asJsonObject().get("value"))
                .toList();
    }

    /** A request, and its write concern as the primary finds it. */
    private record Checked(AppendRequest request, WriteQuorum w) {
        Checked(AppendRequest request, NodeConfig config, int nodes) {
            this(request, request.quorum(config, nodes));
        }
    }

    private static Checked json(byte[] body, NodeConfig config, int nodes) {
        return new Checked(new JsonFormat().decode(body, name -> null, config), config, nodes);
    }

    private static Checked lines(byte[] body, String w, String timeoutMs, NodeConfig config, int nodes) {
        return new Checked(
                new LinesFormat().decode(body, name -> name.equals("w") ? w : timeoutMs, config), config, nodes);
    }

    private static NodeConfig config(String defaultWriteConcern) {
        Map<String, String> values = Map.of(
                "SECONDARY_URLS", "http://a:1,http://b:1", "replicatedlog.default-write-concern", defaultWriteConcern);
        return new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), 1 << 30, type -> false).read();
    }

    private static Checked lines(String body, String w, String timeoutMs) {
        return lines(utf8(body), w, timeoutMs, CONFIG, NODES);
    }

    private static List<String> texts(Checked checked) {
        return checked.request().messages().stream()
                .map(message -> new String(message, UTF_8))
                .toList();
    }

    private static String message(String json) {
        return texts(parse("{\"message\":" + json + "}")).get(0);
    }

    private static Checked parse(String body) {
        return json(utf8(body), CONFIG, NODES);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'message':'a','messages':[],'entries':[],'expect':{}}",
                "{'messages':['a'],'entries':[]}",
                "{'messages':[],'entries':[{'message':'a','messages':[]}]}"
            })
    void shouldIgnoreTheEmptyListsOfGeneratedClients(String body) {
        assertThat(texts(parse(body.replace('\'', '"')))).containsExactly("a");
    }
}
