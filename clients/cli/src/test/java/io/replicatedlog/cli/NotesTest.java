package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.entries.ExportedEntry;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command points to a likely mistake or problem, and keeps its effect and its exit status. */
@Timeout(60)
class NotesTest {

    private Sandbox box;

    @BeforeEach
    void open(@TempDir Path folder) {
        box = new Sandbox(folder);
        box.node.on("/append", 200, "{'offset':0,'w':1,'acks':1}");
    }

    @AfterEach
    void close() {
        box.close();
    }

    private Result run(int status, String line, String input) {
        Result result = box.run(line, new ByteArrayInputStream(input.getBytes(UTF_8)));
        assertThat(result.status()).as(result.err()).isEqualTo(status);
        return result;
    }

    static Stream<Arguments> inputs() {
        return Stream.of(
                Arguments.of("{}\r{}", "Line 1 has a carriage return", "tr '\\r' '\\n'"),
                Arguments.of("[{},{}]", "Line 1 begins a JSON array", "jq -c '.[]'"),
                Arguments.of("[1,2]", "Line 1 begins a JSON array", "jq -c '.[]'"),
                Arguments.of("[\n {},\n {}\n]", "Line 1 begins a JSON array", "jq -c '.[]'"),
                Arguments.of("{\n \"a\": 1\n}", "Line 1 begins like JSON", "jq -c ."),
                Arguments.of("{}\n{\"a\":1,}\n{}{}", "Line 2 begins like JSON", "Correct"));
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void shouldStoreEachLineAndSayOnceThatItIsNotOneEvent(String input, String cause, String remedy) {
        assertThat(run(0, "append", input).err()).contains(cause, remedy).hasLineCount(1);
        assertThat(box.node.appended()).map(ExportedEntry::message).containsExactly(input.split("\n"));
    }

    @Test
    void shouldSayNothingAboutUsualLines() {
        assertThat(run(0, "append", "[INFO] up\r\n[17] a {\n\n{\"a\":[{}]}\r\r\n")
                        .err())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"append --max-line-bytes 4", "append --json"})
    void shouldNameTheFormOfARefusedInput(String command) {
        assertThat(run(1, command, "{}\r{}\r{}\r{}").err()).contains("carriage return");
        assertThat(run(1, command, "\uFEFF[{},{},{}]").err()).contains("JSON array");
    }

    @Test
    void shouldImportNoEntryOfTheRules() {
        assertThat(run(0, "append --json", export("log:rules", "a", "log:rules"))
                        .err())
                .contains("Leaving out the entries of log:rules, from line 1 on")
                .hasLineCount(1);
        assertThat(box.node.appended()).map(ExportedEntry::stream).containsExactly("a");
    }

    @Test
    void shouldImportNothingOfConsumersAndSayThatOnce() {
        assertThat(run(0, "append --json", export("a", "consumer:c", "failed:c", "consumers", "consumer:c"))
                        .err())
                .contains("Leaving out the positions", "from line 2 on")
                .hasLineCount(1);
        assertThat(box.node.appended()).map(ExportedEntry::stream).containsExactly("a", "consumers");
    }

    @Test
    void shouldCountALineThatIsLeftOutOnlyIfTheLinesBeforeItAreStored() {
        try (StubNode full = new StubNode()) {
            box.url = full.on("/append", 403, "{'detail':'refused','appended':'no'}")
                    .url();

            assertThat(run(1, "append --json", export("consumer:c", "a", "consumer:c"))
                            .err())
                    .contains("Line 2 failed", "0 lines were stored and 1 left out");
        }
    }

    private static String export(String... streams) {
        return Stream.of(streams)
                .map("{\"stream\":\"%s\",\"message\":\"m\"}\n"::formatted)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"read --csv", "read --table"})
    void shouldNameAFieldThatNoEntryHas(String read) {
        box.url = box.log.url();
        box.log.fillTo(4, "m");
        box.log.blank(1);
        box.log.set(2, new FakeLog.Entry(2, "order-1", "{\\'amount\\':0}"));

        assertThat(run(0, read + " --fields amount,amout,*", "").err()).contains("a value for amout;");
        assertThat(run(0, read + " --fields amount", "").err()).isEmpty();
        assertThat(run(0, read + " --fields amout --from 4", "").err()).isEmpty();
        assertThat(run(0, read + " --fields amout --backup " + Sandbox.BACKUP, "")
                        .err())
                .contains("a value for amout;");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            log-admin      | 200 | {'consumers':[{'name':'a','problems':[]}]}            | Log L
            log-reader     | 200 | {'consumers':[{'name':'a','problems':['1 failed']}]}  | Consumers with a problem: a;
            log-reader     | 200 | {'consumers':[{'name':'a','problems':[]}],'next':'a'} | Only the first 1
            log-consumer:a | 200 | {'consumers':[]}                                      | Only the consumers that the token
            log-writer     | 403 | {'detail':'Asked in vain'}                            | Consumers are not checked: the token
            log-admin      | 503 | {'detail':'No majority'}                              | Consumers are not checked: No majority
            """)
    void shouldEndTheStatusWithTheConsumers(String role, int status, String answer, String lastLine) {
        try (StubNode node = new StubNode()) {
            box.url = node.url();
            node.on("/consumers", status, answer).on("/cluster", 200, """
                    {'role':'PRIMARY','mode':'READ_WRITE','logId':'L','secondaries':[],'caller':{'roles':['%s']}}
                    """.formatted(role));

            assertThat(box.succeed("status").lines()).last().asString().startsWith(lastLine);
            assertThat(box.succeed("status --json")).hasLineCount(1);
        }
    }

    @Test
    void shouldSayThatAnEntryIsOvertakenOnceItIsSetAside() {
        box.node.on("/consumers/c/set-aside", 200, "{'entries':1}");

        assertThat(box.succeed("consumers set-aside c 9")).contains("later entries of its stream overtake it");
    }
}
