package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.ArrayValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.LogsData;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.reading.JsonText;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests of OTLP, their entries and their answers. {@code ProducersIT} and {@code BodiesIT} have real senders. */
class OtlpTest {

    private static final String EVERYTHING = """
            {"future":[{}],"resourceLogs":[{
              "resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"schemaUrl":"r",
              "scopeLogs":[{"scope":{"name":"till","version":"1","attributes":[{"key":"a","value":{"boolValue":false}}]},
                "schemaUrl":"s","logRecords":[{
                  "timeUnixNano":"1798200000000000001","observedTimeUnixNano":18446744073709551615,
                  "severityNumber":9,"severityText":"INFO","eventName":"paid","flags":1,"droppedAttributesCount":2,
                  "traceId":"5B8EFFF798038103D269B633813FC60C","spanId":"eee19b7ec3c1b174",
                  "attributes":[{"key":"n","value":{"intValue":"-9007199254740993"}},{"key":"none","value":{}},
                    {"key":"ratio","value":{"doubleValue":"NaN"}},{"key":"raw","value":{"bytesValue":"_w"}}],
                  "body":{"kvlistValue":{"values":[{"key":"who","value":{"arrayValue":{"values":[
                    {"stringValue":"Zoë 🙂\\n"},{"doubleValue":1.5},{"intValue":1e3}]}}}]}}},
                  {"body":null,"traceId":"","severityNumber":99}]}]},
              {"scope_logs":[{"log_records":[{"severity_number":"SEVERITY_NUMBER_WARN"}]}]}]}""";

    private Events events;

    @ParameterizedTest
    @EnumSource
    void shouldStoreEachRecordWithItsResourceAndScope(OtlpEncoding encoding) {
        String context = """
                "resource":{"service.name":"shop"},"resourceSchemaUrl":"r",\
                "scope":{"name":"till","version":"1","attributes":{"a":false}},"schemaUrl":"s\"""";

        assertThat(entries(encoding, body(encoding, EVERYTHING), false))
                .containsExactly(
                        """
                        {"time":"2026-12-25T12:00:00.000000001Z","observedTime":"2554-07-21T23:34:33.709551615Z",\
                        "severityNumber":9,"severityText":"INFO","eventName":"paid",\
                        "traceId":"5b8efff798038103d269b633813fc60c","spanId":"eee19b7ec3c1b174","flags":1,%s,\
                        "droppedAttributesCount":2,"attributes":{"n":-9007199254740993,"none":null,"ratio":"NaN","raw":"/w=="},\
                        "body":{"who":["Zoë 🙂\\n",1.5,1000]}}""".formatted(context), "{\"severityNumber\":99," + context + "}", "{\"severityNumber\":13}");
        assertThat(encoding.success(events.invalid()).bytes())
                .asString(UTF_8)
                .isEqualTo(encoding == OtlpEncoding.JSON ? "{}" : "");
        assertThat(entries(encoding, new byte[0], false)).isEmpty();
    }

    @Test
    void shouldRejectAnOversizedRecordAloneOrStoreItInPieces() throws IOException {
        byte[] body = body(OtlpEncoding.PROTOBUF, request("", record("a"), record("x".repeat(1_100_000)), record("b")));

        assertThat(entries(OtlpEncoding.PROTOBUF, body, false)).containsExactly("{\"body\":\"a\"}", "{\"body\":\"b\"}");
        assertThat(answer().getPartialSuccess().getRejectedLogRecords()).isOne();
        assertThat(OtlpEncoding.JSON.success(events.invalid()).bytes())
                .asString(UTF_8)
                .startsWith("{\"partialSuccess\":{\"rejectedLogRecords\":\"1\",\"errorMessage\":\"");

        List<String> entries = entries(OtlpEncoding.PROTOBUF, body, true);
        assertThat(entries).hasSize(4);
        assertThat(Entries.joined(entries.subList(1, 3))).isEqualTo("{\"body\":\"" + "x".repeat(1_100_000) + "\"}");
        assertThat(answer().getPartialSuccess().getRejectedLogRecords()).isZero();
        assertThat(answer().getPartialSuccess().getErrorMessage()).contains("stored in pieces");
    }

    @ParameterizedTest
    @CsvSource({"JSON, true", "JSON, false", "PROTOBUF, true", "PROTOBUF, false"})
    void shouldRejectARequestWhoseOnlyRecordIsOversized(OtlpEncoding encoding, boolean keepsInvalid) {
        byte[] body = body(encoding, request("", record("x".repeat(1_100_000))));

        assertThatThrownBy(() -> entries(encoding, body, keepsInvalid))
                .isInstanceOf(BadRequestProblem.class)
                .hasMessageContaining("Event 1 has 1100011 bytes");
    }

    @Test
    void shouldNotLoseABatchForAStringThatIsNotUnicode() throws IOException {
        String request = request("", record("Zoë"), record("caf#"));

        assertThat(entries(OtlpEncoding.JSON, withLatin1(body(OtlpEncoding.JSON, request)), false))
                .containsExactly("{\"body\":\"Zoë\"}", "{\"body\":\"café\"}");
        assertThat(entries(OtlpEncoding.PROTOBUF, withLatin1(body(OtlpEncoding.PROTOBUF, request)), false))
                .containsExactly("{\"body\":\"Zoë\"}", "{\"body\":\"caf?\"}");
        assertThat(answer().getPartialSuccess().getErrorMessage()).contains("1 bytes", "UTF-8");
        assertThat(entries(
                        OtlpEncoding.JSON,
                        request("", record("\\ud83d cut \\ud83d")).getBytes(UTF_8),
                        false))
                .containsExactly("{\"body\":\"\\ud83d cut \\ud83d\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            {"traceId":"not hex"}                 | line 1, column 58
            {"timeUnixNano":"1e999999999"}        | does not have the type
            {"timeUnixNano":18446744073709551616} | does not have the type
            {"flags":1.5}                         | does not have the type
            {"body":"text"}                       | does not have the type
            {"attributes":{}}                     | does not have the type
            {"severityText":[]}                   | does not have the type
            {"body":{"doubleValue":nan}}          | Invalid JSON at line 1
            """)
    void shouldNameThePlaceOfInvalidJson(String record, String cause) {
        assertRefused(OtlpEncoding.JSON, request("", record).getBytes(UTF_8), cause);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseABodyThatIsCutAnywhere(OtlpEncoding encoding) {
        byte[] whole = body(encoding, request("\"resource\":{},", record("one"), record("two")));

        for (int length = 1; length < whole.length; length++) {
            assertRefused(encoding, Arrays.copyOf(whole, length), "");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreOrRefuseRandomDamage(OtlpEncoding encoding) {
        Random random = new Random(7);
        byte[] whole = body(encoding, EVERYTHING);
        int refused = 0;
        for (int i = 0; i < 1_000; i++) {
            byte[] body = whole.clone();
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            try {
                assertThat(entries(encoding, body, false)).allMatch(JsonText::isStructure);
            } catch (BadRequestProblem e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 900);
    }

    @ParameterizedTest
    @EnumSource
    void shouldLimitTheCopiesOfAResource(OtlpEncoding encoding) {
        String resource = "\"resource\":{\"attributes\":[{\"key\":\"" + "k".repeat(2 << 20) + "\"}]},";

        assertRefused(
                encoding,
                body(
                        encoding,
                        request(resource, Collections.nCopies(100_000, "{}").toArray(String[]::new))),
                Events.MAX_WRITTEN_BYTES + " bytes");
    }

    @ParameterizedTest
    @EnumSource
    void shouldReserveTheHeapOfTinyMessagesBeforeItParsesThem(OtlpEncoding encoding) {
        byte[] body =
                body(encoding, request("", Collections.nCopies(100_000, "{}").toArray(String[]::new)));
        long[] left = {20L * body.length};
        LongConsumer heap = bytes -> {
            left[0] -= bytes;
            if (left[0] < 0) {
                throw new IllegalStateException("no heap");
            }
        };

        events = new Events(
                new EventParts(Entries.bounds(Map.of()), Entries.FRAME_BYTES, any -> {}),
                false,
                Optional.empty(),
                any -> {});

        assertThatThrownBy(() -> encoding.decode(body, events, heap)).hasMessage("no heap");
    }

    @Test
    void shouldNotReportSuccessForJsonOfAnotherFormat() {
        assertRefused(OtlpEncoding.JSON, "{\"message\":\"paid\"}".getBytes(UTF_8), "no log record");
        assertThat(entries(OtlpEncoding.JSON, request("").getBytes(UTF_8), false))
                .isEmpty();
    }

    @Test
    void shouldRefuseEndlessNesting() {
        AnyValue value = AnyValue.getDefaultInstance();
        for (int i = 0; i < 100; i++) {
            value = AnyValue.newBuilder()
                    .setArrayValue(ArrayValue.newBuilder().addValues(value))
                    .build();
        }
        LogsData deep = LogsData.newBuilder()
                .addResourceLogs(ResourceLogs.newBuilder()
                        .addScopeLogs(ScopeLogs.newBuilder()
                                .addLogRecords(LogRecord.newBuilder().setBody(value))))
                .build();

        assertRefused(OtlpEncoding.PROTOBUF, deep.toByteArray(), "deeper than 200");
        assertRefused(OtlpEncoding.PROTOBUF, "{".repeat(100_000).getBytes(UTF_8), "not an Export"); // unknown groups
        assertRefused(
                OtlpEncoding.JSON,
                request("", "{\"body\":" + "{\"arrayValue\":{\"values\":[".repeat(100_000))
                        .getBytes(UTF_8),
                "deeper than 200");
    }

    @Test
    void shouldAnswerAFailureWithAStatus() throws IOException {
        assertThat(OtlpEncoding.JSON.failure("Zoë").bytes()).asString(UTF_8).isEqualTo("{\"message\":\"Zoë\"}");
        assertThat(UnknownFieldSet.parseFrom(
                                OtlpEncoding.PROTOBUF.failure("Zoë").bytes())
                        .getField(2)
                        .getLengthDelimitedList())
                .extracting(message -> message.toStringUtf8())
                .containsExactly("Zoë");
    }

    private ExportLogsServiceResponse answer() throws IOException {
        return ExportLogsServiceResponse.parseFrom(
                OtlpEncoding.PROTOBUF.success(events.invalid()).bytes());
    }

    private static byte[] withLatin1(byte[] body) {
        return new String(body, ISO_8859_1).replace("caf#", "café").getBytes(ISO_8859_1);
    }

    private void assertRefused(OtlpEncoding encoding, byte[] body, String cause) {
        assertThatThrownBy(() -> entries(encoding, body, false))
                .isInstanceOf(BadRequestProblem.class)
                .hasMessageContaining(cause);
    }

    private static String record(String body) {
        return "{\"body\":{\"stringValue\":\"" + body + "\"}}";
    }

    private static String request(String resource, String... records) {
        return "{\"resourceLogs\":[{" + resource + "\"scopeLogs\":[{\"logRecords\":[" + String.join(",", records)
                + "]}]}]}";
    }

    private static byte[] body(OtlpEncoding encoding, String json) {
        byte[] text = json.getBytes(UTF_8);
        return encoding == OtlpEncoding.JSON
                ? text
                : OtlpJson.read(text, any -> {}).toByteArray();
    }

    private List<String> entries(OtlpEncoding encoding, byte[] body, boolean keepsInvalid) {
        EventParts appends = new EventParts(Entries.bounds(Map.of()), Entries.FRAME_BYTES, any -> {});
        events = new Events(appends, keepsInvalid, Optional.empty(), any -> {});
        encoding.decode(body, events, any -> {});
        return Entries.of(Entries.asForwarded(events.finish()));
    }
}
