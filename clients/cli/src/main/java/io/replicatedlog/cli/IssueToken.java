package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.setup.TokenKey;
import io.replicatedlog.cli.setup.TokenText;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "token",
        description = "Issue an access token for a cluster set up with init. Its id goes to standard error.")
final class IssueToken implements Callable<Integer> {

    private static final int MAX_NAME_BYTES = 256;

    /** Twice the longest token that a node accepts. */
    private static final int MAX_SHOWN_BYTES = 64 * 1024;

    /** The characters that a node refuses, and the sign of bytes that Java could not decode. */
    private static final String REFUSED =
            "(?s).*[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}\\u202A-\\u202E\\u2066-\\u2069\\uFEFF\\uFFFD].*";

    private final Shell shell;

    @Spec
    CommandSpec command;

    @Parameters(paramLabel = "NAME", description = "The name of the service or person. Each entry records it.")
    String name;

    @Option(names = "--from", required = true, paramLabel = "DIR", description = "The directory that init created.")
    Path directory;

    @Option(
            names = "--valid",
            required = true,
            paramLabel = "TIME",
            description = "How long until the token expires, like 90d, 12h or 30m.")
    String lifetime;

    @Option(
            names = "--write",
            paramLabel = "STREAM",
            description = "May append to this stream, or prefix like 'order-*'.")
    List<String> written = new ArrayList<>();

    @Option(names = "--read", paramLabel = "STREAM", description = "May read this stream, or prefix.")
    List<String> read = new ArrayList<>();

    @Option(names = "--consume", paramLabel = "NAME", description = "May run this consumer; add --read for its input.")
    List<String> consumers = new ArrayList<>();

    @Option(names = "--erase", paramLabel = "STREAM", description = "May erase this stream, or prefix.")
    List<String> erased = new ArrayList<>();

    @Option(names = "--write-all", description = "May append anywhere, even without a stream.")
    boolean writesAll;

    @Option(names = "--read-all", description = "May read the whole log.")
    boolean readsAll;

    @Option(names = "--backup", description = "May back up the whole log.")
    boolean isBackup;

    @Option(names = "--trim", description = "May trim the log.")
    boolean isTrimmer;

    @Option(names = "--admin", description = "May do everything.")
    boolean isAdmin;

    /** With {@code help}, the parser does not ask for the required arguments. */
    @Option(
            names = "--show",
            help = true,
            paramLabel = "FILE",
            description = "Instead of issuing a token, show the name, id, roles and expiry of the one in this file"
                    + " (- for standard input). Needs no other argument.")
    Path shown;

    IssueToken(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        if (shown == null) {
            issue();
        } else {
            show();
        }
        return 0;
    }

    private void show() throws IOException {
        if (command.commandLine().getParseResult().matchedArgs().size() > 1) {
            throw misuse("--show allows no other argument");
        }
        if (shown.toString().matches("eyJ[\\w-]+\\.[\\w.-]{20,}")) { // the failure would repeat the token
            throw misuse("--show takes a file, or - for standard input, because other users can see arguments");
        }
        try (InputStream in = "-".equals(shown.toString()) ? shell.in() : Files.newInputStream(shown);
                Lines out = shell.lines(true)) {
            TokenText.describe(TextEncoding.decodeLeniently(in.readNBytes(MAX_SHOWN_BYTES)), Instant.now())
                    .forEach(out::write);
        }
    }

    private void issue() throws IOException, GeneralSecurityException {
        // The file of revoked tokens could not name a token with a space at its end.
        if (name.isEmpty() || !name.equals(name.strip()) || name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
            throw misuse("NAME must have 1 to " + MAX_NAME_BYTES + " bytes, and no space at either end");
        }
        if (name.matches(REFUSED)) {
            throw misuse("NAME has a control character, or one that the locale lacks; for that set LC_ALL=C.UTF-8");
        }
        List<String> roles = roles();
        Instant end = end();
        String id = UUID.randomUUID().toString();
        String token = new TokenKey(directory).sign(id, name, roles, end);
        if (token.length() > Connection.MAX_TOKEN_CHARS) {
            throw misuse("The token would be longer than " + Connection.MAX_TOKEN_CHARS
                    + " bytes; use prefixes for its streams");
        }
        try (Lines out = shell.lines(false)) {
            out.write(token);
        }
        shell.note("The token of " + name + " is valid until " + end + ", and has the id " + id);
    }

    private List<String> roles() {
        List<String> roles = new ArrayList<>();
        written.forEach(stream -> roles.add("log-writer:" + pattern("--write", "", stream)));
        read.forEach(stream -> roles.add("log-reader:" + pattern("--read", "", stream)));
        erased.forEach(stream -> roles.add("log-eraser:" + pattern("--erase", "", stream)));
        consumers.forEach(consumer -> roles.add("log-consumer:" + pattern("--consume", "consumer:", consumer)));
        Map.of(
                        "log-writer",
                        writesAll,
                        "log-reader",
                        readsAll,
                        "log-backup",
                        isBackup,
                        "log-trimmer",
                        isTrimmer,
                        "log-admin",
                        isAdmin)
                .forEach((role, isGranted) -> {
                    if (isGranted) {
                        roles.add(role);
                    }
                });
        if (roles.isEmpty()) {
            throw misuse("The token would allow nothing; give a role such as --write, --read or --admin");
        }
        return roles.stream().distinct().sorted().toList();
    }

    /** @param start precedes the text in the name of its stream */
    private String pattern(String option, String start, String text) {
        if (!StreamPattern.of(text).isValid() || !StreamPattern.of(start + text).isValid()) {
            throw misuse("Invalid " + option + " '" + text
                    + "': expected a name, or a prefix with * at its end; a stream's name has " + StreamName.ALLOWED);
        }
        return text;
    }

    private Instant end() {
        Duration time = Age.parse(lifetime)
                .filter(any -> lifetime.matches("[1-9]\\d{0,4}[a-z]+"))
                .map(Age::duration)
                .orElseThrow(
                        () -> misuse(
                                "--valid must be a number from 1 to 99999 with s, m, h or d, like 90d, or an age like 2w, 6mo or 2y"));
        return Instant.now().plus(time).truncatedTo(ChronoUnit.SECONDS);
    }

    private ParameterException misuse(String cause) {
        return new ParameterException(command.commandLine(), cause);
    }
}
