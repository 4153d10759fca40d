package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.entries.ExportedEntry;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.released.Release;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
class ProgramTest {

    private static final String STORED = "{'offset':0,'w':1,'acks':1}";
    private static final String PRIMARY = """
            {'role':'PRIMARY','url':'http://a','version':'1.2.3','mode':'READ_WRITE','logId':'L','epoch':2,'start':0,'end':9,'committed':9,
            'secondaries':[{'url':'http://b','state':'learner','health':'UNHEALTHY','acknowledged':4,'lag':5,'lastError':'refused'}]}""";
    private static final Path RECORDED = Release.WITH_STREAMS.file("data");

    @TempDir
    private Path folder;

    private final StubNode node = new StubNode();
    private final Map<String, String> environment = new HashMap<>(Map.of("REPLICATEDLOG_URL", node.url()));
    private InputStream in = InputStream.nullInputStream();
    private boolean isTerminal;

    private record Result(int status, String out, String err) {}

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serve",
                "read a b",
                "read --from x",
                "read a/b",
                "read --level local",
                "backup - --level LOCAL",
                "read --since tomorrow",
                "read --since 2026-12-24T18:00:00Z --from 1",
                "read --until 2026-12-24T18:00:00Z --follow",
                "append a*",
                "append -w most",
                "members",
                "members add",
                "promote n1",
                "trim -1",
                "consumers rewind a",
                "consumers rewind a --to x",
                "consumers rewind a --restore 1 --to 1",
                "consumers rewind a --since tomorrow",
                "consumers rewind a --to 1 --since 2026-12-24T18:00:00Z",
                "consumers --timeout 1 rewind a --to 1",
                "backup",
                "restore a",
                "status --timeout 0",
                "status --token secret",
                "status --token=secret",
                "status --url http://a:secret@b"
            })
    void shouldGiveTheCauseAndAHintForAWrongCommandLine(String line) {
        Result result = run(line.split(" "));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err())
                .matches("replicated-log: .+\nFor the usage, run: replicated-log[a-z -]* --help\n")
                .doesNotContain("secret");
        assertThat(node.requests).isEmpty();
    }

    @Test
    void shouldDescribeItself() {
        assertThat(run("--help").out()).contains("append", "salvage", "Without arguments");
        assertThat(run("--version").out()).matches("replicated-log \\d\\S+\\R");
        assertThat(run("completion").out())
                .contains("complete -F _complete_replicated-log", "--follow", "\"linearizable\" \"committed\"")
                .doesNotContain("LOCAL", "\"local\"");
    }

    @Test
    void shouldLoadTheCompletionAsItsHelpSays() throws Exception {
        String line = run("completion", "--help")
                .out()
                .split("for bash: ")[1]
                .lines()
                .findFirst()
                .orElseThrow();
        Files.writeString(folder.resolve("completion"), run("completion").out());

        Process bash = new ProcessBuilder("bash", "-c", "replicated-log() { cat $1; }; " + line + "; complete -p")
                .directory(folder.toFile())
                .start();

        assertThat(bash.getInputStream()).asString(UTF_8).contains("-F _complete_replicated-log");
        assertThat(line).as("Bash 3.2 sources nothing from a pipe").doesNotContain("<(");
        assertThat(Path.of("../../docs/start/command-line.md")).content(UTF_8).contains(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "read --timeout 1",
                "read -f --timeout 1",
                "streams --timeout 1",
                "consumers --timeout 1",
                "trim 1 --yes",
                "backup -",
                "check none"
            })
    void shouldFailWithOneLine(String line) {
        node.close();

        assertFailure(run(line.split(" ")), line.startsWith("check") ? "No such file" : "127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ä\n\n\uFFFD\n", "ä\r\n\r\n\uFFFD\r\n", "\uFEFFä\n\n\uFFFD\n", "ä\n\n\uFFFD"})
    void shouldAppendTheSameEntriesHoweverTheFileWasSaved(String text) {
        node.on("/append", 200, STORED);
        in = new ByteArrayInputStream(text.getBytes(UTF_8));

        assertThat(run("append", "--max-line-bytes", "3")).isEqualTo(new Result(0, "", ""));
        assertThat(appended()).containsExactly("ä", "", "\uFFFD");
    }

    @ParameterizedTest
    @CsvSource({
        "ä, Line 3 is not valid UTF-8; 2 lines were stored",
        "long, Line 3 is longer than 3 bytes (--max-line-bytes); 2 lines were stored"
    })
    void shouldStoreTheLinesBeforeABadOne(String bad, String cause) {
        node.on("/append", 200, STORED);
        in = new ByteArrayInputStream(("a\nb\n" + bad + "\nc\n").getBytes(ISO_8859_1));

        assertFailure(run("append", "--max-line-bytes", "3"), cause);
        assertThat(appended()).containsExactly("a", "b");
    }

    @Test
    void shouldRefuseALineWithoutAnEndBeforeItFillsTheHeap() {
        in = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }
        };

        assertFailure(run("append"), "Line 1 is longer than 1048576 bytes");
    }

    @Test
    void shouldRepeatAnAppendWithItsKey() {
        node.on("/append", 503, "{'appended':'unknown'}").on("/append", 200, STORED);
        in = new ByteArrayInputStream("a".getBytes(UTF_8));

        assertThat(run("append").status()).isZero();
        assertThat(node.requests).hasSize(2);
        assertThat(node.requests.get(1).key())
                .isNotNull()
                .isEqualTo(node.requests.get(0).key());
    }

    @Test
    void shouldReportARefusalWhileTheInputIsSilent() throws IOException {
        node.on("/append", 403, "{'detail':'No writer','appended':'no'}");
        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            in = new PipedInputStream(keyboard);
            keyboard.write("a\n".getBytes(UTF_8));

            assertThat(run("append").err())
                    .contains("Line 1 failed", "No writer", "0 lines were stored")
                    .doesNotContain("may be");
        }
    }

    @Test
    void shouldSayWhichLinesMayBeStored() {
        node.on("/append", 503, "{'appended':'unknown'}");
        in = new ByteArrayInputStream("a".getBytes(UTF_8));

        assertFailure(run("append", "--timeout", "1"), "0 lines were stored, and the lines up to number 1 may be");
    }

    @Test
    void shouldReadPagesUpToTheEndThatTheFirstOneNames() {
        node.on("/entries", 200, page(3, 6, "a")).on("/entries", 200, page(5, 99, "b"));

        assertThat(run("read", "order-*", "--from", "2")).isEqualTo(new Result(0, "a\nb\n", ""));
        assertThat(node.requests).hasSize(2);
        assertThat(node.requests.get(0).line()).contains("prefix=order-&from=2&");
    }

    @Test
    void shouldKeepControlCharactersFromATerminalOnly() {
        node.on("/entries", 200, page(0, 1, "\\u001b[2J\\u009b\\n\\u202e"));
        assertThat(run("read").out()).isEqualTo("\u001b[2J\u009b\n\u202e\n");

        isTerminal = true;

        assertThat(run("read").out()).isEqualTo("\\u001b[2J\\u009b\\n\\u202e\n");
        assertThat(run("read", "--json").out()).contains("\"message\":\"\\u001b[2J\\u009b\\n\\u202e\"");
    }

    @Test
    void shouldFollowUntilThePipeIsClosed() {
        node.on("/entries", 200, page(0, 1, "a"))
                .on("/entries", 200, "id: 0\nevent: entry\ndata: " + entry(0, "new") + "\n\n");
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        OutputStream head = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                if (one == '\n') {
                    throw new IOException("Broken pipe");
                }
                seen.write(one);
            }
        };

        assertThat(Program.run(new Shell(in, head, err, environment, any -> false), "read", "--follow"))
                .isZero();
        assertThat(seen.toString(UTF_8)).startsWith("new");
        assertThat(err.size()).isZero();
    }

    @Test
    void shouldListAllPagesOfStreams() {
        node.on("/streams", 200, "{'streams':[{'name':'a','first':1,'last':2}]}")
                .on("/streams", 200, "{'streams':[{'name':'b','first':3,'last':4}]}")
                .on("/streams", 200, "{'streams':[]}");

        assertThat(run("streams", "--json").out())
                .isEqualTo("{'name':'a','first':1,'last':2}\n{'name':'b','first':3,'last':4}\n".replace('\'', '"'));
        assertThat(node.requests.get(1).line()).contains("after=a");
    }

    @Test
    void shouldShowTheStatusOfThePrimaryThroughASecondary() {
        node.on("/cluster", 200, secondary("http://a", 0))
                .on("/cluster/primary", 200, PRIMARY)
                .on("/consumers", 200, "{'consumers':[]}");

        assertThat(run("status")).isEqualTo(new Result(0, """
                NODE      ROLE     HEALTH     END  LAG  VERSION  PROBLEM
                http://a  primary  healthy    9    -    1.2.3
                http://b  learner  unhealthy  4    5    -        refused
                Log L, epoch 2: start 0, committed 9
                """, ""));
    }

    @Test
    void shouldFailTheStatusWithAFullDisk() {
        node.on("/cluster", 200, PRIMARY.replace("'epoch'", "'storage':{'full':true},'epoch'"));

        assertFailure(run("status"), "the disk of the primary is full");
    }

    @Test
    void shouldFailTheStatusOfAReadOnlyLog() {
        node.on("/cluster", 200, PRIMARY.replace("'READ_WRITE'", "'READ_ONLY','readOnlyReason':'no quorum'"));

        Result status = run("status", "--json");

        assertFailure(status, "The log accepts no appends: no quorum");
        assertThat(status.out()).startsWith("{\"role\":\"PRIMARY\"").hasLineCount(1);
    }

    @Test
    void shouldFailTheStatusIfASecondaryCannotReachThePrimary() {
        node.on("/cluster", 200, secondary("http://a", 0)).on("/cluster/primary", 503, "{'detail':'No majority'}");

        assertFailure(run("status"), "The log accepts no appends: No majority");
    }

    /** PowerShell writes UTF-16. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldPreferTheTokenInAFile(String encoding) throws IOException {
        node.on("/cluster", 200, PRIMARY);
        environment.put("REPLICATEDLOG_TOKEN", "first");
        Path file = Files.writeString(folder.resolve("token"), "\uFEFFsecond\r\n", Charset.forName(encoding));

        run("status");
        run("status", "--token-file", file.toString());

        assertThat(node.requests)
                .extracting(StubNode.Request::authorization)
                .containsExactly(
                        "Bearer first",
                        "Bearer first",
                        "Bearer first",
                        "Bearer second",
                        "Bearer second",
                        "Bearer second");
        assertFailure(run("status", "--cacert", file.toString()), "is no PEM file");
    }

    @Test
    void shouldSayThatATrimMayHaveTakenWhatWasAskedFor() {
        String note = "The entries before offset 5 are trimmed; --backup reads an archive\n";
        String none = "{'entries':[],'next':%d,'start':5,'committed':6}";
        String one =
                "{'entries':[{'offset':5,'epoch':1,'timestamp':5,'message':'m'}],'next':6,'start':5,'committed':6}";
        node.on("/streams/gone", 200, none.formatted(6))
                .on("/streams/kept", 200, none.formatted(5))
                .on("/streams/kept", 200, one);

        assertThat(run("read", "gone")).isEqualTo(new Result(0, "", note));
        assertThat(run("read", "gone", "--from", "5")).isEqualTo(new Result(0, "", ""));
        assertThat(run("read", "kept", "--since", "1970-01-01T00:00:00Z")).isEqualTo(new Result(0, "m\n", note));
        assertThat(run("read", "kept")).isEqualTo(new Result(0, "m\n", ""));
    }

    @Test
    void shouldSuggestHttpsIfANodeClosesTheConnection() {
        node.beforeAnswer = path -> {
            throw new IllegalStateException("closes the connection, as a port with TLS does");
        };

        assertFailure(run("status"), "a port with TLS needs https://");
    }

    @Test
    void shouldWaitUntilALearnerIsAMember() {
        node.on("/cluster/nodes", 409, "{}")
                .on("/cluster/nodes", 200, "{'url':'http://c','state':'learner','done':true}")
                .on("/cluster/nodes", 202, "{'state':'member','done':false}")
                .on("/cluster/nodes", 200, "{'state':'member','done':true}");

        assertThat(run("members", "add", "http://c/")).isEqualTo(new Result(0, "http://c is a member\n", ""));
        assertThat(node.requests).hasSize(4).allMatch(request -> request.body().equals("{\"url\":\"http://c\"}"));
    }

    @Test
    void shouldGiveUpAChangeWithTheCause() {
        node.on("/cluster/nodes", 404, "{'detail':'No\\nmember'}").on("/cluster/primary", 409, "{'detail':'It lags'}");

        assertFailure(run("members", "remove", "http://c"), "No\\nmember");
        assertThat(node.requests).hasSize(1);
        assertFailure(run("promote", "http://c", "--timeout", "1"), "It lags");
    }

    @Test
    void shouldWarnBeforeItPromotesANodeWithOtherRules() {
        node.on("/cluster", 200, PRIMARY.replace("'lag':5", "'lag':5,'otherRules':['protect']"))
                .on("/cluster/primary", 200, "{}");

        assertThat(run("promote", "http://b").err()).contains("http://b has other rules", "(protect)");
        assertThat(run("promote", "http://c").err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                      | No known backup has these entries
            {'lastBackup':{'at':'noon','before':3}} | No known backup has the entries from offset 3 on; the last one is of noon
            {'lastBackup':{'at':'noon','before':5}} | The backup of noon has read these entries; only --archived checks that it still has them
            """)
    void shouldSayWhatATrimDeletesInItsDryRunItsQuestionAndItsResult(String storage, String backup) {
        String effects = "Some of these entries are of protected streams: audit-*\n"
                + "These consumers lose unread or failed entries: billing, mail\n" + backup + "\n";
        String selection = "5 of 9 entries at " + node.url() + ", before offset 5";
        node.on("/cluster", 200, PRIMARY.replaceFirst("}$", ",'storage':" + storage + "}"))
                .on(
                        "/trim",
                        200,
                        "{'start':5,'entries':5,'protect':['audit-*'],'consumers':['billing','mail'],'complete':true}");

        assertThat(run("trim", "5", "--dry-run").out())
                .isEqualTo("Would delete " + selection + "; nothing was deleted\n" + effects
                        + "This trim needs --force\n");
        assertThat(node.requests)
                .filteredOn(request -> request.line().startsWith("POST"))
                .singleElement()
                .asString()
                .contains("\"dryRun\":true");
        assertThat(run("trim", "5", "--force", "--yes"))
                .isEqualTo(new Result(0, "Deleted 5 entries. The log starts at offset 5\n", effects));

        in = new ByteArrayInputStream("n\n".getBytes(UTF_8));
        isTerminal = true;
        assertThat(run("trim", "5", "--force").err()).startsWith(effects + "Delete " + selection + "? [y/N] ");
    }

    @Test
    void shouldWaitUntilASecondaryHasTrimmed() {
        node.on("/trim", 200, "{'start':5}")
                .on("/cluster/primary", 200, PRIMARY.replace("'start':0", "'start':2"))
                .on("/cluster", 200, secondary("http://a", 0))
                .on("/cluster", 200, secondary("http://a", 0))
                .on("/cluster", 200, secondary("http://a", 5));

        assertThat(run("trim", "5", "--yes").out()).isEqualTo("Deleted 3 entries. The log starts at offset 5\n");
        assertThat(node.requests).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"y, 0", "YES, 0", "n, 1", "'', 1", "5, 1"})
    void shouldAskBeforeATrimOnATerminal(String answer, int status) {
        node.on("/cluster", 200, PRIMARY).on("/trim", 200, "{'start':5}");
        in = new ByteArrayInputStream((answer + "\n").getBytes(UTF_8));
        isTerminal = true;

        Result result = run("trim", "5");

        assertThat(result.err()).startsWith("Delete 5 of 9 entries at " + node.url() + ", before offset 5? [y/N] ");
        assertThat(result.status()).isEqualTo(status);
        assertThat(node.requests.stream()
                        .filter(request -> request.line().startsWith("POST")
                                && !request.body().contains("dryRun")))
                .hasSize(1 - status);
        assertThat(run("trim", "5", "--yes").err()).isEmpty();
    }

    @Test
    void shouldShowNoEndOfANodeThatHasNeverAnswered() {
        node.on("/cluster", 200, PRIMARY.replace("'acknowledged':4,'lag':5", "'acknowledged':0,'lag':9"));

        assertThat(run("status").out()).contains("http://b  learner  unhealthy  -    -    -        refused");
    }

    @Test
    void shouldPreferTheNodeWithTheHighestEpoch() {
        String readOnly = PRIMARY.replace("READ_WRITE", "READ_ONLY");
        try (StubNode newer = new StubNode().on("/cluster", 200, readOnly.replace("'epoch':2", "'epoch':2147483648"))) {
            node.on("/cluster", 200, readOnly);

            assertThat(run("status", "--url", node.url() + "," + newer.url()).out())
                    .contains("epoch 2147483648");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "read", "streams", "consumers"})
    @Timeout(20)
    void shouldRefuseTheUrlOfARouteAtOnce(String command) {
        node.on("/append/api/v1/cluster", 404, "{'type':'urn:replicated-log:problem:not-found'}");
        in = new ByteArrayInputStream("a\n".getBytes(UTF_8));

        assertFailure(
                run(command, "--url", node.url() + "/api/v1/append"), "remove the path, as in " + node.url() + "\n");
    }

    @Test
    void shouldAppendBelowThePathOfAProxy() {
        node.on("/log/api/v1/append", 200, STORED);
        in = new ByteArrayInputStream("a\n".getBytes(UTF_8));

        assertThat(run("append", "--url", node.url() + "/api/v1/log")).isEqualTo(new Result(0, "", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "append --timeout 1"})
    void shouldNameAnUnusedProxyIfNoNodeAnswers(String line) {
        environment.put("http_proxy", "http://user:secret@127.0.0.1:1");
        in = new ByteArrayInputStream("a\n".getBytes(UTF_8));
        node.on("/cluster", 403, "{}");
        assertThat(run("status").err()).doesNotContain("proxy");
        node.close();

        Result result = run(line.split(" "));

        assertFailure(result, "http_proxy is not used");
        assertThat(result.err()).doesNotContain("secret");
    }

    @Test
    void shouldImportAnExportWithItsStreams() {
        String escaped = "\\u0001\\r\\n\\u0000";
        node.on("/append", 200, STORED).on("/entries", 200, """
                {'entries':[{'offset':0,'epoch':1,'timestamp':1,'stream':'a','message':'%s'},
                {'offset':1,'epoch':1,'timestamp':1,'message':''},
                {'offset':2,'epoch':1,'timestamp':1,'stream':'b','message':'{}'}],'next':3,'start':0,'committed':3}""".formatted(escaped));
        byte[] export = run("read", "--json").out().getBytes(UTF_8);

        for (String stream : List.of("", "t")) {
            node.requests.clear();
            in = new ByteArrayInputStream(export);
            assertThat(run(("append --json --max-line-bytes 4 " + stream).split(" ")))
                    .isEqualTo(new Result(0, "", ""));
            assertThat(node.appended())
                    .containsExactly(
                            new ExportedEntry(stream.isEmpty() ? "a" : stream, "\u0001\r\n\0"),
                            new ExportedEntry(stream, ""),
                            new ExportedEntry(stream.isEmpty() ? "b" : stream, "{}"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            text                               | not one JSON object
            ``                                 | not one JSON object
            {"message":"b"                     | not one JSON object
            {"message":"b"}{"message":"c"}     | not one JSON object
            {"data":{}}                        | not --as-json
            {"message":1}                      | no string "message"
            {"message":"b","stream":1}         | is not a string
            {"message":"b","stream":"a/b"}     | Invalid name of a stream
            {"message":"long"}                 | at most 3 bytes
            """)
    void shouldStopAnImportAtALineThatIsNoEntry(String bad, String cause) {
        node.on("/append", 200, STORED);
        in = new ByteArrayInputStream(("{\"message\":\"a\"}\n" + bad + "\n{\"message\":\"c\"}\n").getBytes(UTF_8));

        Result result = run("append", "--json", "--max-line-bytes", "3");

        assertFailure(result, cause);
        assertThat(result.err()).contains("Line 2 failed", "1 line was stored");
        assertThat(appended()).containsExactly("a");
    }

    @Test
    void shouldWriteBackupsAndDirectoriesForTheirOwnerOnly() throws IOException {
        byte[] backup = Files.readAllBytes(RECORDED.resolve("full.backup"));
        node.on("/cluster", 200, PRIMARY).on("/backup", 200, backup);
        Path made = Files.createDirectory(folder.resolve("made"));
        String data = made.resolve("data").toString();
        in = new ByteArrayInputStream(backup);

        assertThat(run("backup", made.resolve("saved").toString()).status()).isZero();
        String entries = run("restore", "-", data).out().replaceAll("(?s).* the entries (.*) of log.*", "$1");
        assertThat(run("salvage", data, made.resolve("salvaged").toString()).out())
                .contains(entries);
        assertThat(run("check", made.resolve("salvaged").toString()).out()).contains(entries);

        assertThat(entries).startsWith("from offset ");
        assertThat(made.resolve("saved")).hasBinaryContent(backup);
        assertFailure(run("salvage", data, made.resolve("saved").toString()), "exists");
        try (Stream<Path> files = Files.walk(made).skip(1)) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as("%s", file)
                        .endsWith("------");
            }
        }
    }

    @Test
    void shouldRestoreNothingFromAPipeThatBrokeOff() throws IOException {
        byte[] backup = Files.readAllBytes(RECORDED.resolve("continued.backup"));
        in = new ByteArrayInputStream(backup, 0, backup.length - 1);

        assertFailure(run("restore", "-", folder.toString()), "interrupted");
        assertThat(folder.toFile().list()).isSubsetOf("lock");
    }

    @Test
    void shouldWriteNoBackupToATerminal() {
        isTerminal = true;

        assertFailure(run("backup", "-"), "not for a terminal");
    }

    private static String secondary(String primary, long start) {
        return "{'role':'SECONDARY','url':'http://b','state':'member','logId':'L','members':[],'primary':'%s','start':%d}"
                .formatted(primary, start);
    }

    private static String page(long offset, long committed, String message) {
        return "{'entries':[%s],'next':%d,'start':0,'committed':%d}"
                .formatted(entry(offset, message), offset + 1, committed);
    }

    private static String entry(long offset, String message) {
        return "{'offset':%d,'epoch':1,'timestamp':1,'message':'%s'}".formatted(offset, message);
    }

    private List<String> appended() {
        return node.appended().stream().map(ExportedEntry::message).toList();
    }

    private static void assertFailure(Result result, String cause) {
        assertThat(result.err()).startsWith("replicated-log: ").contains(cause).hasLineCount(1);
        assertThat(result.status()).isEqualTo(1);
    }

    private Result run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = Program.run(new Shell(in, out, err, environment, any -> isTerminal), arguments);
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    @Test
    void shouldNameTheValidFormsOfATimeAndOfAPlace() {
        assertThat(run("read", "--since", "01.01.2026").err()).contains("'01.01.2026' is not a time such as");
        assertThat(run("read", "--from", "last").err()).contains("must be an offset, start or end, not 'last'");
    }
}
