package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.entries.ExportedEntry;
import io.replicatedlog.cli.shell.StandardOutput;
import java.io.ByteArrayInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every command against every way in which its input or output ends. It must do all of its work, or fail with one line that says how
 * far it came. Only a reader that closes its pipe is harmless, and only if the work of the command is its output.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class EndOfCommandTest {

    private static final String STORED = "{'offset':0,'w':1,'acks':1}";
    private static final String NO_ENTRIES = "{'entries':[],'next':0,'start':0,'committed':10}";
    private static final String STOPPED = "replicated-log: Stopped by a signal; ";
    private static final String CURE = "set LC_ALL=C.UTF-8";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Patterns for the standard error of a success. */
    private static final Map<String, String> NOTES =
            Map.of("token", ".* has the id \\S+\n", "prune", "--keep 7y means 7 years.*\n");

    /** The kind of work that a command does. */
    private enum Work {
        OUTPUT,
        CHANGE,
        /** A change without any output. */
        SILENT
    }

    @FunctionalInterface
    private interface Setup {
        void prepare(Sandbox sandbox) throws IOException;
    }

    /**
     * @param output a pattern at the end of the whole output
     * @param unwritten the progress if the output fails
     * @param stopped the progress after a signal: while its node is silent, or, without a node, while its output is full
     */
    private record Row(
            String command,
            String arguments,
            Work work,
            boolean hasNode,
            String output,
            String unwritten,
            String stopped,
            Setup setup) {

        String line() {
            return (command + " " + arguments).strip();
        }

        @Override
        public String toString() {
            return line();
        }
    }

    private static final List<Row> TABLE = List.of(
            new Row(
                    "init",
                    "@prod --nodes https://n1:8443",
                    Work.CHANGE,
                    false,
                    "admin.token",
                    "it was: Made ",
                    "are complete",
                    box -> {}),
            new Row(
                    "token",
                    "orders --from @prod --admin --valid 1d",
                    Work.OUTPUT,
                    false,
                    "eyJ\\S+",
                    "after 0 lines",
                    "after 0 lines",
                    Sandbox::init),
            new Row(
                    "append",
                    "",
                    Work.SILENT,
                    true,
                    "",
                    "",
                    "0 lines were stored, and the lines up to number 1 may be; line 2 is the first",
                    box -> box.node.on("/append", 200, STORED)),
            new Row(
                    "read",
                    "",
                    Work.OUTPUT,
                    true,
                    "m0",
                    "no entry is known to be written",
                    "no entry is known to be written",
                    box -> box.node.on("/entries", 200, page(1))),
            new Row(
                    "streams",
                    "",
                    Work.OUTPUT,
                    true,
                    "LAST",
                    "after 0 lines",
                    "after 0 lines",
                    box -> box.node.on("/streams", 200, "{'streams':[]}")),
            new Row(
                    "consumers",
                    "",
                    Work.OUTPUT,
                    true,
                    "PROBLEM",
                    "after 0 lines",
                    "after 0 lines",
                    box -> box.node.on("/consumers", 200, "{'consumers':[]}")),
            new Row(
                    "rules",
                    "",
                    Work.OUTPUT,
                    true,
                    "REASON",
                    "after 0 lines",
                    "nothing was changed",
                    box -> box.node.on("/rules", 200, "{'rules':[],'waiting':[]}")),
            new Row(
                    "consumers show",
                    "c",
                    Work.OUTPUT,
                    true,
                    "none",
                    "after 0 lines",
                    "nothing was changed",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consumers set-aside",
                    "c 9",
                    Work.CHANGE,
                    true,
                    "consumers retry c 9",
                    "c continues without",
                    "may take effect",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consumers rewind",
                    "c --to 1 --streams s",
                    Work.CHANGE,
                    true,
                    "in generation 0",
                    "c continues at offset 1",
                    "may take effect",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consumers retry",
                    "c",
                    Work.CHANGE,
                    true,
                    "has no failed entries",
                    "c has no failed entries",
                    "may take effect",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consumers dismiss",
                    "c",
                    Work.CHANGE,
                    true,
                    "keeps its records",
                    "c is no longer listed",
                    "may take effect",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consumers delete",
                    "c",
                    Work.CHANGE,
                    true,
                    "--restore 9",
                    "c is deleted",
                    "may take effect",
                    EndOfCommandTest::storePosition),
            new Row(
                    "consume",
                    "c s --until-end --post http://127.0.0.1:1",
                    Work.SILENT,
                    true,
                    "",
                    "",
                    "handled 0 entries",
                    EndOfCommandTest::storePosition),
            new Row("inbox", "--print-schema", Work.OUTPUT, false, "\\);", "after 0 lines", "after 0 lines", box -> {}),
            new Row(
                    "outbox",
                    "--print-schema",
                    Work.OUTPUT,
                    false,
                    "AS open;",
                    "after 0 lines",
                    "after 0 lines",
                    box -> {}),
            new Row(
                    "mirror",
                    "t --print-schema",
                    Work.OUTPUT,
                    false,
                    "END \\$functions\\$;",
                    "after 0 lines",
                    "after 0 lines",
                    box -> {}),
            new Row(
                    "status",
                    "",
                    Work.OUTPUT,
                    true,
                    "with status 404",
                    "after 0 lines",
                    "the state of the log is unknown",
                    box -> {}),
            new Row(
                    "members add",
                    "http://c",
                    Work.CHANGE,
                    true,
                    "is a member",
                    "http://c is a member",
                    "may take effect",
                    box -> box.node.on("/cluster/nodes", 200, "{'state':'member','done':true}")),
            new Row(
                    "members remove",
                    "http://c",
                    Work.CHANGE,
                    true,
                    "is removed",
                    "http://c is removed",
                    "may take effect",
                    box -> box.node.on("/cluster/nodes", 200, "{'state':'removed','done':true}")),
            new Row(
                    "promote",
                    "http://c",
                    Work.CHANGE,
                    true,
                    "is the primary",
                    "http://c is the primary",
                    "did not finish",
                    box -> box.node.on("/cluster/primary", 200, "{}")),
            new Row(
                    "site switch",
                    "%URL",
                    Work.CHANGE,
                    true,
                    "log L",
                    "The site of http://a",
                    "may take effect",
                    box -> box.node.on("/site", 200, "{'changed':false,'logId':'L','nodes':[{'url':'http://a'}]}")),
            new Row(
                    "site takeover",
                    "%URL",
                    Work.CHANGE,
                    true,
                    "log L",
                    "The site of http://a",
                    "may take effect",
                    box -> box.node.on("/site", 200, "{'changed':false,'logId':'L','nodes':[{'url':'http://a'}]}")),
            new Row(
                    "site fence",
                    "%URL",
                    Work.CHANGE,
                    true,
                    "no appends",
                    "The site of http://a",
                    "may take effect",
                    box -> box.node.on("/site", 200, "{'changed':false,'logId':'L','nodes':[{'url':'http://a'}]}")),
            new Row(
                    "site rejoin",
                    "%URL",
                    Work.CHANGE,
                    true,
                    "beyond the fork",
                    "The site of http://a",
                    "may take effect",
                    box -> box.node.on("/site", 200, "{'changed':false,'logId':'L','nodes':[{'url':'http://a'}]}")),
            new Row(
                    "rules add",
                    "hold a",
                    Work.CHANGE,
                    true,
                    "Added hold a",
                    "Added hold a",
                    "may take effect",
                    box -> box.node.on("/rules", 200, "{'state':'applied','rules':['hold a'],'cancelled':[]}")),
            new Row(
                    "rules remove",
                    "retention",
                    Work.CHANGE,
                    true,
                    "Removed retention",
                    "Removed retention",
                    "may take effect",
                    box -> box.node.on("/rules", 200, "{'state':'applied','rules':['retention'],'cancelled':[]}")),
            new Row(
                    "rules cancel",
                    "7",
                    Work.CHANGE,
                    true,
                    "Cancelled the waiting change 7",
                    "Cancelled the waiting change 7",
                    "may take effect",
                    box -> box.node.on("/rules", 200, "{'cancelled':[7]}")),
            new Row(
                    "revoke",
                    "eve",
                    Work.CHANGE,
                    true,
                    "Added revoke eve",
                    "Added revoke eve",
                    "may take effect",
                    box -> box.node.on("/rules", 200, "{'state':'applied','rules':['revoke eve'],'cancelled':[]}")),
            new Row(
                    "trim",
                    "5 --yes",
                    Work.CHANGE,
                    true,
                    "at offset 5",
                    "Deleted 5 entries",
                    "nothing was deleted",
                    box -> box.node.on("/trim", 200, "{'start':5}")),
            new Row(
                    "erase",
                    "s --yes",
                    Work.CHANGE,
                    true,
                    "at offset 10\n.*erase --wait-for 10",
                    "Erased the messages",
                    "nothing was erased",
                    box -> box.node.on("/erase", 200, "{'offset':10}")),
            new Row(
                    "backup",
                    "@backup",
                    Work.CHANGE,
                    true,
                    "of log \\S+",
                    "backup holds the entries",
                    "no entry was saved",
                    box -> box.node.on("/backup", 200, Sandbox.backup())),
            new Row(
                    "backup",
                    "@archive/ --keep 7y",
                    Work.CHANGE,
                    true,
                    "for 7 years",
                    "archive holds the entries",
                    "no entry was saved",
                    box -> box.node.on("/backup", 200, Sandbox.backup())),
            new Row(
                    "check",
                    "@backup",
                    Work.OUTPUT,
                    false,
                    "of log \\S+",
                    "checked only before offset 284",
                    "checked only before offset 284",
                    EndOfCommandTest::copyBackup),
            new Row(
                    "import",
                    "@events @data",
                    Work.CHANGE,
                    false,
                    "to \\S+Z",
                    "data now has 1 entry",
                    "the import is complete",
                    box -> box.write("events", "{\"timestamp\":1700000000000,\"message\":\"a\"}")),
            new Row(
                    "restore",
                    "@backup @data",
                    Work.CHANGE,
                    false,
                    "of log \\S+",
                    "data now has the entries",
                    "the restore is complete",
                    EndOfCommandTest::copyBackup),
            new Row(
                    "restore",
                    "@backup --config @prod/n1",
                    Work.CHANGE,
                    false,
                    "of log \\S+",
                    "n1/data now has the entries",
                    "the restore is complete",
                    box -> {
                        copyBackup(box);
                        box.init();
                    }),
            new Row(
                    "copy",
                    "@backup @archive",
                    Work.CHANGE,
                    false,
                    "of log \\S+",
                    "archive holds the entries",
                    "the copy is complete",
                    EndOfCommandTest::copyBackup),
            new Row(
                    "prune",
                    "@archive --keep 7y --yes",
                    Work.CHANGE,
                    false,
                    "of log \\S+",
                    "No part is that old",
                    "the next prune continues",
                    box -> {
                        copyBackup(box);
                        box.succeed("copy @backup @archive");
                    }),
            new Row(
                    "reverted",
                    "@data --new-log",
                    Work.CHANGE,
                    false,
                    "after this copy",
                    "data begins a new log",
                    "repeat the command",
                    box -> box.succeed("restore " + Sandbox.BACKUP + " @data")),
            new Row(
                    "salvage",
                    "@data @backup",
                    Work.CHANGE,
                    false,
                    "of log \\S+",
                    "backup holds the entries",
                    "the backup is complete, but",
                    box -> box.succeed("restore " + Sandbox.BACKUP + " @data")),
            new Row(
                    "audit init",
                    "@evidence --key @key --origin o",
                    Work.CHANGE,
                    false,
                    "o\\+\\S+",
                    "it was: o+",
                    "may be incomplete",
                    box -> {}),
            new Row(
                    "audit seal",
                    "@evidence --key @key",
                    Work.CHANGE,
                    true,
                    "2 in all",
                    "2 in all",
                    "the evidence has at least 2 entries",
                    Sandbox::seal),
            new Row(
                    "audit verify",
                    "@evidence",
                    Work.OUTPUT,
                    true,
                    "2 entries match",
                    "no verdict",
                    "no verdict",
                    Sandbox::seal),
            new Row(
                    "audit prove",
                    "@evidence 1",
                    Work.OUTPUT,
                    false,
                    "— \\S+ \\S+",
                    "after 0 lines",
                    "after 0 lines",
                    Sandbox::seal),
            new Row(
                    "audit check",
                    "@receipt @message --verifier @evidence/verifier",
                    Work.OUTPUT,
                    false,
                    "00.001Z",
                    "not confirmed",
                    "not confirmed",
                    box -> {
                        box.seal();
                        box.write("receipt", box.succeed("audit prove @evidence 1"));
                        box.write("message", "m1");
                    }),
            new Row(
                    "completion",
                    "",
                    Work.OUTPUT,
                    false,
                    "replicated-log.bash",
                    "after 0 lines",
                    "after 0 lines",
                    box -> {}),
            new Row("--help", "", Work.OUTPUT, false, "environment.", "after 0 lines", "after 0 lines", box -> {}),
            new Row(
                    "--version",
                    "",
                    Work.OUTPUT,
                    false,
                    "replicated-log \\S+",
                    "after 0 lines",
                    "after 0 lines",
                    box -> {}));

    @TempDir
    private Path folder;

    private Sandbox box;

    @BeforeEach
    void open() {
        box = new Sandbox(folder);
    }

    @AfterEach
    void close() {
        box.close();
    }

    static Stream<Row> rows() {
        return TABLE.stream();
    }

    static Stream<Row> rowsWithNodes() {
        return rows().filter(Row::hasNode);
    }

    /** Both signals run the same shutdown hook, so the rows take turns. */
    static Stream<Arguments> rowsAndSignals() {
        return rows().map(row ->
                TABLE.indexOf(row) % 2 == 0 ? Arguments.of(row, "INT", 130) : Arguments.of(row, "TERM", 143));
    }

    /** Three commands need the jar with the server; {@code DevelopmentNodeIT} and {@code TrainedCachesIT} test their ends. */
    @Test
    void shouldHaveARowForEachCommand() {
        assertThat(Stream.concat(
                        Stream.of("dev", "train", "launcher"),
                        rows().map(Row::command).distinct().filter(name -> !name.startsWith("-"))))
                .containsExactlyInAnyOrderElementsOf(Sandbox.commands());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldIgnoreAClosedPipeOnlyIfItsWorkIsItsOutput(Row row) throws IOException {
        row.setup().prepare(box);
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (Pipe.SinkChannel sink = pipe.sink()) {
            Result result = box.run(row.line(), oneLine(), new StandardOutput(sink));

            if (row.work() == Work.CHANGE) {
                assertFailure(result, 1, row.unwritten());
            } else {
                assertThat(result).isEqualTo(new Result(0, "", ""));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldFailOnAFullDevice(Row row) throws IOException {
        row.setup().prepare(box);
        try (FileOutputStream full = new FileOutputStream("/dev/full")) {
            Result result = box.run(row.line(), oneLine(), new StandardOutput(full.getChannel()));

            if (row.work() == Work.SILENT) {
                assertThat(result).isEqualTo(new Result(0, "", ""));
            } else {
                assertFailure(result, row.command().equals("audit verify") ? 3 : 1, row.unwritten());
            }
        }
    }

    /** The reader starts only when the pipe has refused a write. */
    @ParameterizedTest
    @MethodSource("rows")
    void shouldWriteEverythingToAFullNonBlockingPipe(Row row) throws IOException {
        row.setup().prepare(box);
        Pipe pipe = Pipe.open();
        pipe.sink().configureBlocking(false);
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> pipe.sink().write(ByteBuffer.allocate(65_536)) == 0);
        CompletableFuture<Void> refused = new CompletableFuture<>();
        CompletableFuture<String> output = refused.thenApplyAsync(any -> drain(pipe));
        Result result;
        try (WritableByteChannel watched = new WritableByteChannel() {
            @Override
            public int write(ByteBuffer bytes) throws IOException {
                int count = pipe.sink().write(bytes);
                refused.complete(null);
                return count;
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() throws IOException {
                refused.complete(null);
                pipe.sink().close();
            }
        }) {
            result = box.run(row.line(), oneLine(), new StandardOutput(watched));
        }

        assertSuccess(row, new Result(result.status(), output.join(), result.err()));
    }

    @ParameterizedTest
    @MethodSource("rowsWithNodes")
    @Tag("exhaustive")
    @Timeout(20)
    void shouldGiveUpASilentNodeAtItsTimeOut(Row row) throws IOException {
        row.setup().prepare(box);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            box.url = "http://127.0.0.1:" + silent.getLocalPort();

            Result result = box.run(row.line() + " --timeout 1", oneLine());

            assertFailure(result, row.command().equals("audit verify") ? 3 : 1, "");
            assertThat(result.out() + result.err()).containsPattern("Timed out|time-out|no answer in time");
        }
    }

    @ParameterizedTest
    @MethodSource("rowsAndSignals")
    @Tag("exhaustive")
    void shouldSayHowFarItCameAfterASignal(Row row, String signal, int status) throws Exception {
        row.setup().prepare(box);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            box.url = "http://127.0.0.1:" + silent.getLocalPort();
            Process process = box.start(row.hasNode() ? "" : "fill()", row.line());
            type(process, "a\n");
            try (Socket call = row.hasNode() ? silent.accept() : null) {
                if (call == null) {
                    await().atMost(PATIENCE).until(() -> Sandbox.waitsForItsReader(process));
                }

                Sandbox.signal(signal, process);

                Result result = box.finish(process);
                assertFailure(result, status, row.stopped());
                assertThat(result.err()).startsWith(STOPPED);
            }
        }
    }

    /** Java cannot decode the name of the working directory. */
    @ParameterizedTest
    @MethodSource("rows")
    @Tag("exhaustive")
    void shouldUseTheRealDirectoryOrNameTheCureWithoutALocale(Row row) throws Exception {
        row.setup().prepare(box);
        String move =
                "@all = grep { $_ ne 'errors.txt' } glob('*'); $d = \"pr\\xc3\\xbcfung\"; mkdir $d; rename($_, \"$d/$_\") for @all; chdir $d";
        Process process = box.start(move, row.line());
        type(process, "a\n");
        process.getOutputStream().close();

        Result result = box.read(process);

        if (result.status() == 0) {
            assertSuccess(row, result);
        } else {
            assertThat(result.err()).contains(CURE).hasLineCount(1);
            assertThat(result.status() == 1 && row.command().equals("audit verify"))
                    .as("a finding")
                    .isFalse();
        }
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'audit', 'init', 'e', '--key', $name", "'backup', $name"})
    @Tag("exhaustive")
    void shouldNameTheCureForAnArgumentThatItCannotDecode(String arguments) throws Exception {
        Process process = box.start("$name = \"pr\\xc3\\xbcfung\"; pop @ARGV; push @ARGV, " + arguments, "replaced");

        assertFailure(box.finish(process), 1, CURE);
        assertThat(folder.toFile().list()).containsExactly("errors.txt");
    }

    @Test
    void shouldReadIntoANonBlockingPipeOfASlowReader() throws Exception {
        box.node.on("/entries", 200, page(50_000));
        Process process = box.start("nonblocking(STDOUT)", "read");
        await().atMost(PATIENCE).until(() -> process.getInputStream().available() > 60_000);

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(output.lines().toList()).isEqualTo(messages(50_000));
        assertThat(box.finish(process)).isEqualTo(new Result(0, "", ""));
    }

    @Test
    void shouldNameTheOffsetAtWhichAStoppedReadContinues() throws Exception {
        box.node.on("/entries", 200, page(50_000));
        Process process = box.start("", "read");
        String first = new String(process.getInputStream().readNBytes(100_000), UTF_8);

        Sandbox.signal("INT", process);

        Result result = box.finish(process);
        assertFailure(result, 130, "continue with --from ");
        int next = Integer.parseInt(result.err().strip().replaceFirst(".* ", ""));
        assertThat((first + result.out()).lines().limit(next).toList())
                .isNotEmpty()
                .isEqualTo(messages(next));
    }

    @Test
    void shouldEndAFollowerOfAQuietStreamWhoseReaderIsGone() throws Exception {
        Process process = follow();

        process.getInputStream().close();

        assertThat(process.waitFor()).isZero();
    }

    @Test
    void shouldLeaveNoProcessBehindWhenAFollowerIsKilled() throws Exception {
        Process process = follow();
        await().atMost(PATIENCE).until(() -> process.descendants().count() == 2);
        List<ProcessHandle> watchers = process.descendants().toList();

        Sandbox.signal("KILL", process);

        await().atMost(PATIENCE)
                .until(() ->
                        watchers.stream().allMatch(one -> one.info().command().isEmpty()));
    }

    private Process follow() throws IOException {
        box.node.on("/entries", 200, page(1)).on("/entries", 200, "id: 0\nevent: entry\ndata: " + entry(0) + "\n\n");
        Process process = box.start("", "read --follow");
        assertThat(process.getInputStream().readNBytes(3)).asString(UTF_8).isEqualTo("m0\n");
        return process;
    }

    /** The node answers only when the signal has closed the input, which is non-blocking and ends inside a line. */
    @Test
    void shouldStoreTheWholeLinesThatItHasReadAfterASignal() throws Exception {
        CountDownLatch called = new CountDownLatch(1);
        CompletableFuture<Void> released = new CompletableFuture<>();
        box.node.on("/append", 200, STORED).beforeAnswer = path -> {
            called.countDown();
            released.join();
        };
        Process process = box.start("nonblocking(STDIN)", "append");
        try {
            type(process, String.join("\n", messages(500)) + "\ncut");
            called.await();
            Sandbox.signal("TERM", process);
            Path input = Path.of("/proc/" + process.pid() + "/fd/0");
            await().atMost(PATIENCE).until(() -> Files.readSymbolicLink(input).endsWith("null"));
        } finally {
            released.complete(null);
        }

        assertFailure(
                box.finish(process), 143, STOPPED + "500 lines were stored; line 501 is the first that is not stored");
        assertThat(box.node.appended().stream().map(ExportedEntry::message)).isEqualTo(messages(500));
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "check -", "restore - @data", "import - @data"})
    void shouldFailIfItsInputFails(String line) {
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("Input/output error");
            }
        };

        assertFailure(box.run(line, failing), 1, "Input/output error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup -", "salvage @data -"})
    void shouldFailABackupWhoseReaderIsGone(String line) throws IOException {
        box.node.on("/backup", 200, Sandbox.backup());
        box.succeed("restore " + Sandbox.BACKUP + " @data");
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (Pipe.SinkChannel sink = pipe.sink()) {
            assertFailure(
                    box.run(line, oneLine(), new StandardOutput(sink)), 1, "the backup is incomplete after byte 0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "open(STDERR, '>&STDOUT')"})
    void shouldWriteOnlyTheBackupToAnotherNameOfStandardOutput(String redirection) throws Exception {
        box.node.on("/backup", 200, Sandbox.backup());

        Result result = box.finish(box.start("open(STDOUT, '>', 'saved'); " + redirection, "backup /dev/stdout"));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(folder.resolve("saved")).hasBinaryContent(Sandbox.backup());
    }

    @Test
    @Tag("exhaustive")
    void shouldNotSalvageIntoTheStreamOfItsReport() throws Exception {
        box.succeed("restore " + Sandbox.BACKUP + " @data");

        Result result = box.finish(box.start("open(STDERR, '>&STDOUT')", "salvage @data -"));

        assertThat(result.out()).contains("would spoil the backup").hasLineCount(1);
        assertThat(result.status()).isEqualTo(1);
    }

    /** The command is the leader of its job only if the shell replaces itself. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("exhaustive")
    void shouldAskAnOperatorButNoScriptOnTheSameTerminal(boolean isScript) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "script of util-linux is installed");
        box.node.on("/trim", 200, "{'start':5}");
        String command = "join(' ', map { quotemeta } @ARGV)";
        Process process = box.start(
                "@ARGV = ('script', '-qec', " + (isScript ? command + " . '; exit $?'" : "'exec ' . " + command)
                        + ", '/dev/null')",
                "trim 5");
        type(process, "n\n");

        Result result = box.finish(process);

        assertThat(result.out()).contains(isScript ? "add --yes" : "[y/N] ");
        assertThat(result.status()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup @pipe", "salvage @data @pipe"})
    void shouldWriteABackupIntoANamedPipe(String line) throws Exception {
        box.node.on("/backup", 200, Sandbox.backup());
        box.succeed("restore " + Sandbox.BACKUP + " @data");
        assertThat(new ProcessBuilder("mkfifo", folder + "/pipe").start().waitFor())
                .isZero();
        CompletableFuture<String> checked =
                CompletableFuture.supplyAsync(() -> box.succeed("check @pipe"), Thread.ofPlatform()::start);

        Result result = box.run(line, oneLine());

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).isEmpty();
        assertThat(checked.join()).contains("from offset 258 to before 284");
    }

    @Test
    @Timeout(20)
    void shouldGiveUpABackupThatTheNodeNeverBegins() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        box.node.beforeAnswer = path -> {
            if (path.endsWith("/backup")) {
                released.join();
            }
        };
        try {
            assertFailure(box.run("backup - --timeout 2", oneLine()), 1, "no answer in time");
        } finally {
            released.complete(null);
        }
    }

    /** The consumer c has read all of the stream s, and another instance owns its name. */
    private static void storePosition(Sandbox box) {
        String position =
                "{'streams':'s','next':9,'generation':0,'owner':'o','leaseMs':3600000,'serial':1}".replace("'", "\\'");
        String place = "'streams':'s','position':9,'generation':0";
        String none = "{'entries':[],'next':10,'start':0,'committed':10}";
        box.node
                .on(
                        "/streams/consumer:c",
                        200,
                        "{'entries':[{'offset':9,'epoch':1,'timestamp':1,'stream':'consumer:c','message':'" + position
                                + "'}],'next':10,'start':0,'committed':10}")
                .on("/streams/s", 200, none)
                .on(
                        "/consumers/c",
                        200,
                        "{'name':'c','problems':[],'failing':[],'retrying':false,'unread':{'count':0,'complete':true},"
                                + place + ",'before':{'restore':9," + place + "}}")
                .on("/consumers/c/set-aside", 200, "{'entries':1}")
                .on("/consumers/c/retry", 200, "{'entries':0,'mayHaveLost':false}")
                .on("/consumers/c/dismiss", 200, "{'entries':0}")
                .on("/consumers/c/rewind", 200, "{'position':1,'generation':0}");
    }

    private static void copyBackup(Sandbox box) throws IOException {
        Files.copy(Sandbox.BACKUP, box.folder.resolve("backup"));
    }

    private static InputStream oneLine() {
        return new ByteArrayInputStream("a\n".getBytes(UTF_8));
    }

    private static void type(Process process, String text) throws IOException {
        OutputStream keyboard = process.getOutputStream();
        keyboard.write(text.getBytes(ISO_8859_1));
        keyboard.flush();
    }

    private static String drain(Pipe pipe) {
        try (InputStream in = Channels.newInputStream(pipe.source())) {
            return new String(in.readAllBytes(), UTF_8).replace("\0", "");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> messages(int count) {
        return IntStream.range(0, count).mapToObj(offset -> "m" + offset).toList();
    }

    private static String page(int count) {
        return "{'entries':[%s],'next':%s,'start':0,'committed':%<s}"
                .formatted(
                        IntStream.range(0, count)
                                .mapToObj(EndOfCommandTest::entry)
                                .collect(Collectors.joining(",")),
                        count);
    }

    private static String entry(int offset) {
        return "{'offset':" + offset + ",'epoch':1,'timestamp':1,'message':'m" + offset + "'}";
    }

    private void assertSuccess(Row row, Result result) {
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err()).matches(NOTES.getOrDefault(row.command(), ""));
        if (row.work() == Work.SILENT) {
            assertThat(box.node.appended())
                    .isEqualTo(row.command().equals("consume") ? List.of() : List.of(new ExportedEntry("", "a")));
        } else {
            assertThat(result.out()).containsPattern(row.output() + "\n+\\z");
        }
    }

    private static void assertFailure(Result result, int status, String progress) {
        assertThat(result.err())
                .startsWith("replicated-log: ")
                .contains(progress)
                .hasLineCount(1);
        assertThat(result.status()).as(result.err()).isEqualTo(status);
    }
}
