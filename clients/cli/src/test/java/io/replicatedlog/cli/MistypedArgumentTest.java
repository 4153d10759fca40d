package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.Sandbox.Result;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every command that deletes or overwrites, against mistyped arguments. It must refuse at once, and change nothing: least of all
 * something that did not exist when the command was given.
 */
@Timeout(60)
@Tag("slow")
class MistypedArgumentTest {

    /** The commands that delete and overwrite nothing, whatever their arguments are. */
    private static final List<String> HARMLESS = List.of(
            "dev",
            "train",
            "launcher",
            "token",
            "append",
            "read",
            "streams",
            "consume",
            "consumers",
            "consumers show",
            "inbox",
            "status",
            "rules",
            "rules cancel",
            "revoke",
            "members add",
            "promote",
            "site switch",
            "site fence",
            "check",
            "audit verify",
            "audit prove",
            "audit check",
            "completion");

    /** @param calls the number of requests that may ask for a change, each of which the node refuses */
    private record Row(String command, String arguments, String cause, int calls) {

        Row(String command, String arguments, String cause) {
            this(command, arguments, cause, 0);
        }

        @Override
        public String toString() {
            return command + " " + arguments;
        }
    }

    private static final List<Row> TABLE = List.of(
            new Row("init", "@prod --nodes https://n3:8443", "exists"),
            new Row("init", "@data --nodes https://n3:8443", "exists"),
            new Row("init", "@diary --nodes https://n3:8443", "exists"),
            new Row("init", "@prod --add https://N1:8443/", "exists"),
            new Row("init", "@data --add https://n3:8443", "does not exist"),
            new Row("init", "@prod --renew https://n1:8443,https://n3:8443", "check the URL"),
            new Row("init", "@prod/n1 --renew https://n1:8443", "ca.key does not exist"),
            new Row("init", "@prod --standby https://n2:8443", "nodes of its own"),
            new Row("site takeover", "b1:8443", "Invalid URL"),
            new Row("site rejoin", "http://a --url http://b", "without --url"),
            new Row("rules add", "expire acme:1 acme:2 1y", "write it as", 1),
            new Row("rules remove", "hold acme:1 acme:2", "write it as", 1),
            new Row("trim", "9", "add --yes"),
            new Row("trim", "9 --force", "add --yes"),
            new Row("erase", "customer-1*", "add --yes"),
            new Row("erase", "--offset 1 --json", "add --yes"),
            new Row("trim", "30 --yes", "Offset 30 is beyond the end of the log, which is 10"),
            new Row("trim", "11 --yes", "nothing was deleted"),
            new Row("trim", "9 --yes", "replicatedlog.keep", 1),
            new Row("trim", "1 0 --yes", "Unmatched argument"),
            new Row("trim", "3O --yes", "is not a long"),
            new Row("erase", "--offset 10 --yes", "Offset 10 is not committed"),
            new Row("erase", "* --yes", "a prefix that is not empty"),
            new Row("erase", "customer 17 --yes", "Unmatched argument"),
            new Row("erase", "customer --offset 1 --yes", "Give either"),
            new Row("erase", "--offset 1 --until 2020-01-01T00:00:00Z --yes", "Give either"),
            new Row("erase", "mail-* --until 2020 --yes", "is not a time"),
            new Row("erase", "mail-* --until 6m --yes", "m means minutes"),
            new Row("erase", "customer --reason M\uFFFD\uFFFDller --yes", "set LC_ALL=C.UTF-8"),
            new Row("erase", "later --yes", "No message", 1),
            new Row("members remove", "http://later", "No member", 1),
            new Row("consumers rewind", "c --to 3O", "--to must be"),
            new Row("consumers rewind", "c --to 3", "check the name", 1),
            new Row("consumers set-aside", "c", "Missing required parameter"),
            new Row("consumers retry", "c 12,13", "'12,13'"),
            new Row("consumers dismiss", "c -- -1", "at least 0"),
            new Row("consumers dismiss", "c/../d", "Invalid name"),
            new Row("consumers delete", "c", "check the name", 1),
            new Row("outbox", "shop --keep 7", "a number and a unit"),
            new Row("outbox", "shop --keep 6m", "m means minutes"),
            new Row("mirror", "orders order-* --trimmed drop", "needs --rebuild"),
            new Row("mirror", "orders --rebuild", "STREAM must be"),
            new Row("mirror", "order-* orders --rebuild", "Invalid name of a table"),
            new Row("backup", "@tiny", "not a backup"),
            new Row("backup", "@diary", "not a backup"),
            new Row("backup", "@data", "is a folder"),
            new Row("backup", "@diary/", "is not a directory"),
            new Row("backup", "@diary/archive/", "A file is in the way"),
            new Row("copy", "@backup @data", "is a folder"),
            new Row("copy", "@backup @diary", "is not a directory"),
            new Row("copy", "@data @new", "has no part"),
            new Row("copy", "@backup @new --until 2020-13-01", "--until must be an offset, or a time"),
            new Row("copy", "@backup @new --erasures-of @diary", "diary is"),
            new Row("prune", "@archive --keep 7y", "add --yes"),
            new Row("prune", "@data --keep 7y --yes", "has no part"),
            new Row("prune", "@backup --keep 0s --yes", "is not the directory of an archive"),
            new Row("prune", "@data --keep 7 --yes", "must be a number and a unit"),
            new Row("prune", "@archive --keep 7m --yes", "m means minutes"),
            new Row("prune", "@archive --keep 6y --dry-run", "nothing was deleted"),
            new Row("backup", "@archive --keep 7", "must be forever, or a number and a unit"),
            new Row("backup", "@archive --keep 6m", "m means minutes"),
            new Row("backup", "@new/ --keep never", "must be forever, or a number and a unit"),
            new Row("backup", "@backup --keep 7y", "--keep needs an archive"),
            new Row("backup", "@data --keep 7y", "is a folder"),
            new Row("restore", "@backup", "Give either"),
            new Row("restore", "@backup @new --config @prod/n1", "Give either"),
            new Row("restore", "@backup --config @prod", "node.env does not exist"),
            new Row("restore", "@backup --config @data", "node.env does not exist"),
            new Row("erase", "customer --dry-run --wait", "cannot be combined"),
            new Row("restore", "@backup @new --until 99999", "is beyond the end"),
            new Row("restore", "- @new --until 3", "cannot read standard input"),
            new Row("audit init", "@new --key @new.key --streams audit*-x", "--streams must have"),
            new Row("audit init", "@new --key @new.key --streams ,", "--streams"),
            new Row("trim", "--archived @data --keep 1d", "nothing was deleted"),
            new Row("trim", "--archived @data --keep 6m", "m means minutes"),
            new Row("backup", "/dev/full", "neither a file nor a pipe"),
            new Row("backup", "@later", "Another process has written", 1),
            new Row("restore", "@backup @data", "is not empty"),
            new Row("restore", "@backup @evidence/tile", "is not empty"),
            new Row("restore", "@backup @diary", "is not a directory"),
            new Row("restore", "@data @backup", "directory"),
            new Row("restore", "- @empty", "interrupted"),
            new Row("import", "@events", "Give either"),
            new Row("import", "@events @data", "is not empty"),
            new Row("import", "@events @diary", "is not a directory"),
            new Row("import", "@data @events", "is a directory"),
            new Row("import", "@backup @new", "Line 1"),
            new Row("import", "/dev/null @new", "no events"),
            new Row("reverted", "@data", "Give either"),
            new Row("reverted", "@data --refill --new-log", "Give either"),
            new Row("reverted", "@data --refill", "first one of a new log"),
            new Row("reverted", "@new --refill", "not a data directory"),
            new Row("reverted", "@prod/n1 --new-log", "not a data directory"),
            new Row("reverted", "@backup --new-log", "not a data directory"),
            new Row("salvage", "@data @tiny", "exists"),
            new Row("salvage", "@data @backup", "exists"),
            new Row("salvage", "@backup @data", "is a folder"),
            new Row("salvage", "@evidence @new", "not a data directory"),
            new Row("audit init", "@evidence --key @new", "is not an empty directory"),
            new Row("audit init", "@empty --key @key", "exists"),
            new Row("audit init", "@diary --key @new", "is not an empty directory"),
            new Row("audit seal", "@data --key @key", "has no evidence"),
            new Row("audit seal", "@evidence --key @diary", "is not a private key"),
            new Row("audit seal", "@evidence --key @key --last-checkpoint @diary", "diary"),
            new Row("audit seal", "@evidence --key @key --last-checkpoint @key", "key"),
            new Row("audit seal", "@evidence --key @key --accept-replaced 1", "has nothing to accept"));

    @TempDir
    private Path folder;

    private Sandbox box;

    /** The files that must be there in the end. */
    private final Map<Path, String> expected = new ConcurrentHashMap<>();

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

    @Test
    void shouldKnowEachCommand() {
        assertThat(Stream.concat(HARMLESS.stream(), rows().map(Row::command).distinct()))
                .containsExactlyInAnyOrderElementsOf(Sandbox.commands());
    }

    @Test
    void shouldBeInTheManualsListOfCommandsThatDeleteOrOverwrite() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/operate/deletion-protection.md"))
                        .split("## Everything that deletes")[1])
                .contains(rows().map(row -> '`' + row.command() + '`').toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldRefuseAndChangeNothing(Row row) throws IOException {
        prepare(row);
        expected.putAll(files());

        Result result = box.run(row.toString(), cutBackup());

        assertThat(result.err().lines()).first().asString().contains(row.cause());
        assertThat(result.status()).isNotZero();
        assertThat(box.node.requests.stream().filter(request -> !request.line().startsWith("GET")))
                .hasSize(row.calls());
        assertThat(files()).isEqualTo(expected);
    }

    /** The node would accept each change at the second attempt, when the entries or the member have arrived. */
    private void prepare(Row row) throws IOException {
        box.write("tiny", "abc");
        box.write("diary", "dear diary");
        Files.copy(Sandbox.BACKUP, folder.resolve("backup"));
        Files.createDirectory(folder.resolve("empty"));
        box.succeed("restore @backup @data");
        box.write("events", "{\"timestamp\":1700000000000,\"message\":\"a\"}");
        if (row.arguments().contains("@archive")) {
            box.succeed("copy @backup @archive");
            box.write("archive/20260301T020000Z-7y.keep", "");
        }
        if (row.command().startsWith("audit") || row.arguments().contains("@evidence")) {
            box.seal();
        }
        if (row.command().equals("init") || row.arguments().contains("@prod")) {
            box.init();
        }
        box.url = row.command().startsWith("audit") ? box.log.url() : box.node.url();
        String unknown =
                "{'type':'urn:replicated-log:problem:no-such-consumer','detail':'check the name','appended':'no'}";
        box.node
                .on("/trim", 409, "{'type':'urn:replicated-log:problem:cannot-trim','detail':'replicatedlog.keep'}")
                .on("/trim", 200, "{'start':30}")
                .on("/rules", 400, "{'detail':'The rule is invalid: write it as hold STREAMS'}")
                .on("/erase", 409, "{'type':'urn:replicated-log:problem:nothing-to-erase','detail':'No message'}")
                .on("/erase", 200, "{'offset':30}")
                .on("/cluster/nodes", 404, "{'detail':'No member'}")
                .on("/cluster/nodes", 200, "{'state':'removed','done':true}")
                .on("/consumers/c", 404, unknown)
                .on("/consumers/c/rewind", 404, unknown)
                .on("/backup", 200, Sandbox.backup());
        box.node.beforeAnswer = path -> {
            if (path.endsWith("/backup")) {
                arrive("later");
            }
        };
    }

    /** A backup without its last byte. While it is read, a file arrives in the empty directory. */
    private InputStream cutBackup() {
        byte[] backup = Sandbox.backup();
        return new ByteArrayInputStream(backup, 0, backup.length - 1) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                arrive("empty/later");
                return super.read(bytes, offset, length);
            }
        };
    }

    private void arrive(String name) {
        try {
            expected.put(box.write(name, "of another program"), "of another program");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The content of each file, except the lock of the directory that is empty. */
    private Map<Path, String> files() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, ISO_8859_1));
            }
        }
        contents.remove(folder.resolve("empty/lock"));
        return contents;
    }
}
