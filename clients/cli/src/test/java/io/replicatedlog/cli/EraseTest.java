package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.entries.ExportedEntry;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command {@code erase}, and what other commands show of erasures. The commands get only the URL of the primary. */
@Timeout(60)
class EraseTest {

    private static final String ERASED = "{'offset':10,'timestamp':5,'before':10}";

    private static final String PREVIEW = "{'messages':1200,'streams':1,'copies':0,'complete':true}";

    @TempDir
    private Path folder;

    private final StubNode primary = new StubNode();
    private final StubNode secondary = new StubNode();
    private final StubNode starting = new StubNode();
    private Sandbox box;

    @BeforeEach
    void open() {
        box = new Sandbox(folder);
        box.url = primary.url();
        state(primary, 0, 11, "");
        state(secondary, 1, 10, "'cut-1'");
        starting.on("/cluster", 503, "{}");
    }

    @AfterEach
    void close() {
        List.of(primary, secondary, starting).forEach(StubNode::close);
        box.close();
    }

    private void state(StubNode node, int pending, long erasedBefore, String kept) {
        node.on("/cluster", 200, """
                {'role':'PRIMARY','url':'%s','mode':'READ_WRITE','end':11,'committed':11,'secondaries':[],
                'members':['%s','%s'],'learners':['%s'],'storage':{'pendingErasures':%s,'erasedBefore':%s,'keptIn':'/data','keptFiles':[%s],
                'unerasedFiles':[%<s]}}""".formatted(
                        node.url(), primary.url(), secondary.url(), starting.url(), pending, erasedBefore, kept));
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    private List<String> sent() {
        return primary.requests.stream()
                .filter(request -> request.line().startsWith("POST"))
                .map(StubNode.Request::body)
                .toList();
    }

    @Test
    void shouldWaitForEachNode() {
        primary.on("/erase", 200, ERASED);
        state(secondary, 0, 11, "");
        state(starting, 0, 11, "");

        assertThat(box.succeed("erase mail-* --until 2026-09-01T02:00:00+02:00 --reason 4711 --wait --yes"))
                .contains("The erasure is at offset 10\nWaiting for the nodes' files", "are gone", starting.url());
        assertThat(sent())
                .containsExactly("{\"streams\":\"mail-*\",\"until\":\"2026-09-01T00:00:00Z\",\"reason\":\"4711\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --offset 0                | {'offset':0,'reason':''}
            --offset 9 --trimmed      | {'offset':9,'reason':'','trimmed':true}
            --offset 9 --log-id ID    | {'offset':9,'logId':'ID','reason':''}
            a --log-id ID             | {'streams':'a','logId':'ID','reason':''}
            a --trimmed               | {'streams':'a','reason':'','trimmed':true}
            --offset 9 --dry-run      | {'offset':9,'reason':'','dryRun':true}
            a --dry-run --yes --json  | {'streams':'a','reason':'','dryRun':true}
            consumer:a --dry-run      | {'streams':'consumer:a','reason':'','dryRun':true}
            """)
    void shouldSendOneRequestWithEachOption(String arguments, String body) {
        String id = new UUID(1, 1).toString();
        primary.on("/erase", 200, body.contains("dryRun") ? PREVIEW : ERASED);

        box.succeed("erase " + (arguments.contains("--dry-run") ? "" : "--yes ") + arguments.replace("ID", id));

        assertThat(sent()).containsExactly(body.replace("ID", id).replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource({
        "--offset -1, at least 0",
        "--offset 10 --log-id ID, is not committed",
        "--offset 10, is not committed",
        "a --offset 3, Give either",
        "--offset 3 --until 1d, Give either",
        "--json, Give either",
        "--wait, Give either",
        "--wait-for 10, is not committed",
        "--wait-for -1, at least 0",
        "a --wait-for 3, erases nothing",
        "--offset 2 --wait-for 3, erases nothing"
    })
    void shouldSendNothingForAnEntryThatCannotBeMeant(String arguments, String cause) {
        String id = new UUID(1, 1).toString();
        try (StubNode node = new StubNode()) {
            box.url = node.on("/cluster", 200, "{'role':'PRIMARY','logId':'" + id + "','committed':10}")
                    .url();

            assertThat(run("erase --yes " + arguments.replace("ID", id)).err()).contains(cause);
            assertThat(node.requests).noneMatch(request -> request.line().startsWith("POST"));
        }
    }

    @ParameterizedTest
    @CsvSource({"403, forbidden", "409, " + AdminCalls.CANNOT_ERASE})
    void shouldNeitherAskNorPromiseWhatTheNodeRefuses(int status, String type) {
        primary.on("/erase", status, "{'type':'" + type + "','detail':'refused'}");

        assertThat(box.onTerminal("y", "erase", "a")).contains("refused").doesNotContain("[y/N]");
        assertThat(sent()).singleElement().asString().endsWith("\"dryRun\":true}");
        for (String line : List.of("erase a --dry-run", "erase a --wait --yes", "erase --offset 3 --wait --yes")) {
            assertThat(run(line))
                    .as(line)
                    .extracting(Result::status, Result::out)
                    .containsExactly(1, "");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            503 | 11 | 'keptFiles':[]                                 | 1
            200 | 9  | 'keptFiles':[]                                 | 1
            200 | 11 | 'keptFiles':['cut-1'],'unerasedFiles':['cut-1'] | 1
            200 | 11 | 'keptFiles':['cut-1'],'unerasedFiles':[]       | 0
            """)
    void shouldSucceedOnlyIfNoNodeMayHaveTheMessage(int answer, long committed, String files, int status) {
        try (StubNode first = new StubNode();
                StubNode other = new StubNode()) {
            String state = "{'role':'%s','url':'%s','committed':%d,'members':['" + first.url() + "','" + other.url()
                    + "'],'storage':{'pendingErasures':0,'erasedBefore':11,%s}}";
            first.on("/cluster", 200, state.formatted("PRIMARY", first.url(), 11, "'keptFiles':[]"))
                    .on("/erase", 200, ERASED);
            other.on("/cluster", answer, state.formatted("SECONDARY", other.url(), committed, files));
            box.url = first.url();

            Result result = run("erase a --wait --timeout 1 --yes");

            assertThat(result.status()).isEqualTo(status);
            assertThat(status == 0 ? result.out() : result.err()).contains(other.url());
        }
    }

    @Test
    void shouldNameTheNodeThatIsNotDone() {
        primary.on("/erase", 200, ERASED);

        assertThat(box.succeed("erase --offset 3 --json --yes"))
                .hasLineCount(1)
                .contains("{\"offset\":10,", secondary.url() + "\",\"done\":false,\"keptFiles\":[\"cut-1\"]");
        assertThat(box.succeed("erase --offset 3 --yes")).contains("still in the files of " + secondary.url());
        Result late = run("erase --offset 3 --wait --timeout 1 --json --yes");
        assertThat(late.out()).contains(secondary.url() + "\",\"done\":false");
        assertThat(late.err()).contains("still in the files of " + secondary.url());
        assertThat(late.status()).isOne();
        assertThat(box.succeed("status"))
                .contains(secondary.url() + " has 1 pending erasure, from offset 10 on", "these files in /data: cut-1")
                .doesNotContain("no erasure changes");
    }

    @ParameterizedTest
    @CsvSource({"--wait --timeout 1", "--wait --timeout 1 --json", "--reason impatient"})
    void shouldAdviseACommandThatOnlyWaits(String options) {
        primary.on("/erase", 200, ERASED);
        Result first = run("erase a --yes " + options);
        String advice = (first.out() + first.err()).replaceFirst("(?s).*, run (.*)\n", "$1");
        assertThat(advice).isEqualTo("erase --wait-for 10");

        assertThat(run(advice + " --timeout 1").err()).contains("still in the files of " + secondary.url(), advice);
        state(secondary, 0, 11, "");
        state(starting, 0, 11, "");
        assertThat(box.succeed(advice)).contains("The messages are gone", secondary.url(), starting.url());

        assertThat(sent()).hasSize(1);
    }

    /** With an expiry, a later erasure is pending most of the time. */
    @Test
    void shouldNotWaitForLaterErasures() {
        state(secondary, 1, 10, "");
        state(starting, 1, 10, "");

        assertThat(box.succeed("erase --wait-for 9 --timeout 1")).contains("The messages are gone");
    }

    @Test
    void shouldWaitForAnEarlierErasureButNotForAMistypedName() {
        primary.on("/erase", 409, "{'type':'" + AdminCalls.NOTHING_TO_ERASE + "','detail':'No message'}")
                .on("/streams/log:erasures", 200, """
                        {'entries':[{'offset':10,'epoch':1,'timestamp':5,'stream':'log:erasures','erasure':true,
                        'message':'{\\'streams\\':\\'a\\',\\'before\\':10}'}],'next':11,'start':0,'committed':11}""");
        state(secondary, 0, 11, "");
        state(starting, 0, 11, "");

        assertThat(box.succeed("erase a --wait --yes"))
                .contains("Nothing is left of", "The last erasure of a is at offset 10", "are gone");
        assertThat(List.of(run("erase b --wait --yes"), run("erase a --yes")))
                .containsOnly(new Result(1, "", "replicated-log: No message\n"));
    }

    @Test
    void shouldAskOnATerminal() {
        primary.on("/erase", 200, PREVIEW).on("/erase", 200, PREVIEW).on("/erase", 200, ERASED);

        assertThat(box.onTerminal("n", "erase", "a"))
                .contains(
                        "Erase the messages of the stream a (1,200 messages of 1 stream) at", "[y/N]", "Not confirmed");
        primary.on("/entries/3", 200, "{'offset':3,'timestamp':5000,'message':'m','stream':'b'}");
        assertThat(box.onTerminal("n", "erase", "--offset", "3")).contains("at offset 3 (b, 1970-01-01T00:00:05Z) at");
        assertThat(sent()).singleElement().asString().endsWith("\"dryRun\":true}");
        assertThat(box.onTerminal("y", "erase", "a")).contains("Erased");
        assertThat(box.onTerminal("n", "erase", "a", "--yes"))
                .contains("Erased")
                .doesNotContain("[y/N]");
    }

    @Test
    void shouldSayHowManyStreamsAPrefixHasHit() {
        String counts = "'erased':{'messages':9,'streams':4,'copies':0,'complete':true}";
        primary.on("/erase", 200, ERASED.replaceFirst("}$", "," + counts + "}"));

        assertThat(box.succeed("erase customer-1* --yes")).contains("\nThat was 9 messages of 4 streams\n");
        assertThat(box.succeed("erase customer-1* --json --yes")).contains(counts.replace('\'', '"'));
    }

    @Test
    void shouldOnlyCountInADryRun() {
        primary.on("/erase", 200, "{'messages':5,'streams':2,'copies':1,'complete':false}")
                .on("/erase", 403, "{'detail':'The token may not erase'}");

        assertThat(box.succeed("erase a* --dry-run"))
                .isEqualTo(
                        "Would erase at least 5 messages of 2 streams, and 1 copy that consumers have set aside; nothing was erased\n");
        assertThat(run("erase a* --dry-run").err()).contains("may not erase");
        assertThat(sent()).hasSize(2).allMatch(body -> body.endsWith("\"dryRun\":true}"));
    }

    @Test
    void shouldNameAPrimaryThatProtectsNothing() {
        secondary.on("/cluster", 200, "{'role':'SECONDARY','url':'" + secondary.url() + "','protect':['audit-*']}");
        assertThat(box.succeed("status")).doesNotContain("lacks guards");

        assertThat(box.succeed("status")).containsPattern(primary.url() + " .* lacks guards of other nodes: protect\n");
    }

    @Test
    void shouldReadErasedEntriesAsSuchAndImportThemAsMessages() {
        String range = "'next':2,'start':0,'committed':2";
        primary.on(
                        "/entries",
                        200,
                        "{'entries':[{'offset':0,'epoch':1,'timestamp':5,'message':'','erased':true},"
                                + "{'offset':1,'epoch':1,'timestamp':5,'message':'m','erasure':true}]," + range + "}")
                .on("/streams/a", 200, "{'entries':[],'erased':true," + range + "}");

        assertThat(box.succeed("read")).isEqualTo("(erased)\nm\n");
        assertThat(run("read a")).isEqualTo(new Result(0, "", "Erased entries of a are left out\n"));
        String exported = box.succeed("read --json");
        assertThat(exported).contains("\"erased\":true}\n", "\"erasure\":true}\n");
        assertThat(exported.lines().map(ExportedEntry::parse))
                .containsExactly(new ExportedEntry("", ""), new ExportedEntry("", "m"));
    }

    @ParameterizedTest
    @CsvSource({"consumer:*, positions", "failed:a, retried", "o*, receipts"})
    void shouldCountAndWarnBeforeErasingTheLogsOwnStreams(String streams, String loss) {
        primary.on("/erase", 200, PREVIEW).on("/erase", 200, PREVIEW).on("/erase", 200, ERASED);

        assertThat(box.onTerminal("n", "erase", streams))
                .containsSubsequence(loss, "1,200 messages", "[y/N]", "Not confirmed");
        Result script = run("erase --yes " + streams);
        assertThat(script.err()).containsSubsequence(loss, "1,200 messages").doesNotContain("[y/N]");
        assertThat(script.out()).startsWith("Erased");
        assertThat(run("erase c* --yes").err()).isEmpty();
    }

    @Test
    void shouldWarnOfAStreamThatLacksOneEvent() {
        primary.on("/erase", 200, PREVIEW).on("/erase", 200, ERASED);

        assertThat(run("erase --offset 3 --dry-run").err()).contains("decide refuses", "bill an order again");
        assertThat(run("erase --offset 3 --yes").err()).contains("decide refuses", "bill an order again");
        assertThat(box.onTerminal("y", "erase", "--offset", "3"))
                .containsOnlyOnce("decide refuses")
                .containsSubsequence("bill an order again", "[y/N]");
        assertThat(run("erase order-1 --until 6mo --yes").err()).contains("6 months ago", "decide refuses");
    }
}
