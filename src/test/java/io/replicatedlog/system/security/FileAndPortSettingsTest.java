package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every setting that names a file, a directory or a port, against every way to be wrong. Each row is a process that reads {@code
 * server.env} and runs {@link CheckedStart}; {@link ProtectedStartIT} has a row of each kind on a real server.
 */
@Tag("exhaustive")
class FileAndPortSettingsTest {

    /** Setting, value, and the expected parts of the line. {@code ~} is the directory of the command. */
    private static final String TABLE = """
            REPLICATEDLOG_DATA_DIRECTORY     | new/data        | Starts with ~/new/data
            REPLICATEDLOG_DATA_DIRECTORY     | earlier         | Starts with ~/output/node/earlier
            REPLICATEDLOG_DATA_DIRECTORY     | closed          | Stops | ~/closed | ermission denied
            REPLICATEDLOG_DATA_DIRECTORY     | empty           | Stops | ~/empty
            REPLICATEDLOG_DATA_DIRECTORY     | taken           | Stops | ~/taken
            REPLICATEDLOG_DATA_DIRECTORY     | unpacked/data   | Stops | outside of ~/unpacked, which the server deletes
            REPLICATEDLOG_DATA_DIRECTORY     | output/node/workarea/data | Stops | which the server deletes
            VARIABLE_SOURCE_DIRS             | secrets:output  | Starts | VARIABLE_SOURCE_DIRS=~/secrets:~/output
            VARIABLE_SOURCE_DIRS             | secrets:missing | Stops: VARIABLE_SOURCE_DIRS is "~/missing" | no such file
            VARIABLE_SOURCE_DIRS             | closed          | Stops: VARIABLE_SOURCE_DIRS is "~/closed" | permission denied
            VARIABLE_SOURCE_DIRS             | closed-secrets  | Stops: VARIABLE_SOURCE_DIRS | cluster-secret: permission denied
            VARIABLE_SOURCE_DIRS             | broken-secrets  | Stops: VARIABLE_SOURCE_DIRS | cluster-secret: no such file
            VARIABLE_SOURCE_DIRS             | empty           | Stops: VARIABLE_SOURCE_DIRS | not a directory
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | key.pem         | Starts | LOCATION=~/key.pem
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | file:~/key.pem  | Starts | LOCATION=file:~/key.pem
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | https://localhost:1/keys | Starts | LOCATION=https://localhost:1/keys
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | unset           | Stops: MP_JWT_VERIFY_PUBLICKEY_LOCATION is ""
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | missing         | Stops: MP_JWT_VERIFY_PUBLICKEY_LOCATION is "~/missing" | no such file
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | closed-file     | Stops: MP_JWT_VERIFY_PUBLICKEY_LOCATION | permission denied
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | node.p12        | Stops: MP_JWT_VERIFY_PUBLICKEY_LOCATION | has no public key
            MP_JWT_VERIFY_PUBLICKEY_LOCATION | empty           | Stops: MP_JWT_VERIFY_PUBLICKEY_LOCATION | the file is empty
            MP_JWT_DECRYPT_KEY_LOCATION      | missing         | Stops: MP_JWT_DECRYPT_KEY_LOCATION is "~/missing" | no such file
            MP_JWT_DECRYPT_KEY_LOCATION      | key.pem         | Stops: MP_JWT_DECRYPT_KEY_LOCATION | has no private key
            REPLICATEDLOG_REVOKED_FILE       | empty           | Starts
            REPLICATEDLOG_REVOKED_FILE       | missing         | Stops: replicatedlog.revoked-file is "~/missing" | no such file
            REPLICATEDLOG_REVOKED_FILE       | closed-file     | Stops: replicatedlog.revoked-file is | permission denied
            REPLICATEDLOG_REVOKED_FILE       | secrets         | Stops: replicatedlog.revoked-file is | not a regular file
            TLS_KEY_STORE                    | node.p12        | Starts | TLS_KEY_STORE=~/node.p12
            TLS_KEY_STORE                    | earlier.p12     | Starts | TLS_KEY_STORE=~/output/node/resources/security/earlier.p12
            TLS_KEY_STORE                    | missing         | Stops: TLS_KEY_STORE is "~/missing" | no such file
            TLS_KEY_STORE                    | closed-file     | Stops: TLS_KEY_STORE is | permission denied
            TLS_KEY_STORE                    | key.pem         | Stops: TLS_KEY_STORE is | a PKCS12 file
            TLS_KEY_STORE                    | trust.p12       | Stops: TLS_KEY_STORE is | no private key
            TLS_TRUST_STORE                  | trust.p12       | Starts | TLS_TRUST_STORE=~/trust.p12
            TLS_TRUST_STORE                  | missing         | Stops: TLS_TRUST_STORE is "~/missing" | no such file
            TLS_TRUST_STORE                  | closed-file     | Stops: TLS_TRUST_STORE is | permission denied
            TLS_TRUST_STORE                  | empty           | Stops: TLS_TRUST_STORE is | a PKCS12 file
            TLS_KEY_STORE_PASSWORD           | another         | Stops: TLS_KEY_STORE_PASSWORD is wrong | ~/node.p12
            TLS_KEY_STORE_PASSWORD           | unset           | Stops: TLS_KEY_STORE_PASSWORD is ""
            TLS_CERTIFICATE_FILE             | tls.crt         | Starts | TLS_CERTIFICATE_FILE=~/tls.crt
            TLS_CERTIFICATE_FILE             | missing         | Stops: TLS_CERTIFICATE_FILE is "~/missing" | no such file
            TLS_CERTIFICATE_FILE             | node.p12        | Stops: TLS_CERTIFICATE_FILE is | a PEM file | no certificate
            TLS_KEY_FILE                     | unset           | Stops: TLS_KEY_FILE is ""
            TLS_KEY_FILE                     | closed-file     | Stops: TLS_KEY_FILE is "~/closed-file" | permission denied
            TLS_KEY_FILE                     | tls.crt         | Stops: TLS_KEY_FILE is | no private key
            TLS_AUTHORITIES_FILE             | secrets         | Stops: TLS_AUTHORITIES_FILE is "~/secrets" | not a regular file
            TLS_AUTHORITIES_FILE             | empty           | Stops: TLS_AUTHORITIES_FILE is | no certificate
            HTTP_PORT                        | -1              | Starts
            HTTP_PORT                        | TAKEN           | Stops: HTTP_PORT is "TAKEN" | already in use
            HTTP_PORT                        | 65536           | Stops: HTTP_PORT is "65536"
            HTTPS_PORT                       | TAKEN           | Stops: HTTPS_PORT is "TAKEN" | already in use
            HTTPS_PORT                       | 18781           | Stops: HTTPS_PORT is "18781" | another port than HTTP_PORT
            HTTP_HOST                        | 192.0.2.1       | Stops: HTTP_HOST is "192.0.2.1" | an address of this machine
            LOG_DIR                          | logs            | Starts | LOG_DIR=~/logs
            WLP_OUTPUT_DIR                   | out             | Starts | WLP_OUTPUT_DIR=~/out
            WLP_OUTPUT_DIR                   | twice           | Starts | WLP_OUTPUT_DIR=~/twice/node/twice
            """;

    private static final Pattern NAME = Pattern.compile("replicatedlog\\.[a-z.-]+|\\b[A-Z]+(_[A-Z]+)+\\b");
    private static final Pattern OF_THIS_KIND =
            Pattern.compile(".*_(DIRS?|DIRECTORY|DIRECTORIES|FOLDER|FILES?|PATH|STORE|LOCATION|PORT|HOST)");

    @TempDir
    private static Path directory;

    private static ProtectedFiles files;
    private static ServerSocket takenPort;
    private static DirectoryDisk takenDirectory;

    @BeforeAll
    static void prepare() throws IOException {
        files = new ProtectedFiles(directory);
        Command.run(
                "sh",
                "-c",
                "cd \"$0\" && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout tls.key -out tls.crt",
                directory.toString());
        takenPort = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        takenDirectory = new DirectoryDisk(directory.resolve("taken"));
        for (String log : List.of("output/node/earlier", "twice/node/twice/node/data")) {
            Files.createFile(Files.createDirectories(directory.resolve(log)).resolve("identity"));
        }
        Path security = Files.createDirectories(directory.resolve("output/node/resources/security"));
        Files.copy(directory.resolve("node.p12"), security.resolve("earlier.p12"));
    }

    @AfterAll
    static void release() throws IOException {
        takenPort.close();
        takenDirectory.close();
    }

    static Stream<String> rows() {
        return TABLE.lines();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldDoWhatWasMeantOrSayWhyNot(String row) throws IOException {
        List<String> cells = List.of(row.replace("~", directory.toString())
                .replace("TAKEN", Integer.toString(takenPort.getLocalPort()))
                .split(" *\\| *"));

        List<String> output = start(cells.get(0), cells.get(1));

        assertThat(output).last().asString().startsWith(cells.get(2)).contains(cells.subList(2, cells.size()));
    }

    @Test
    void shouldHaveEverySettingOfThisKindInTheTable() throws IOException {
        List<Path> sources = new ArrayList<>(
                List.of(Path.of("docs/reference/configuration.md"), Path.of("docs/operate/security.md")));
        try (Stream<Path> server = Files.list(Path.of("src/main/liberty/config"))) {
            server.filter(file -> file.toString().endsWith(".xml")).forEach(sources::add);
        }
        Set<String> names = new TreeSet<>();
        for (Path source : sources) {
            NAME.matcher(Files.readString(source))
                    .results()
                    .map(name -> name.group().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
                    .filter(OF_THIS_KIND.asMatchPredicate())
                    .forEach(names::add);
        }
        names.remove("REPLICATEDLOG_TOKEN_FILE"); // a variable of the commands, which no node reads

        assertThat(names)
                .contains("HTTP_PORT", "REPLICATEDLOG_DATA_DIRECTORY")
                .isSubsetOf(rows().map(row -> row.split(" ")[0]).toList());
    }

    private static List<String> start(String name, String value) throws IOException {
        Path config = Path.of("src/main/liberty/config").toAbsolutePath();
        List<String> command = new ArrayList<>(ProtectedFiles.OBEYING_PERMISSIONS);
        command.addAll(List.of(
                "sh",
                "-c",
                ". \"$SERVER_CONFIG_DIR/server.env\" && cd output/node && exec \"$@\"",
                "server",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CheckedStart.class.getName()));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(Set.of("PATH"));
        environment.putAll(files.settings(directory));
        environment.putAll(Map.of(
                "HTTP_HOST",
                "127.0.0.1",
                "HTTP_PORT",
                "18781",
                "HTTPS_PORT",
                "18782",
                "REPLICATEDLOG_CLUSTER_SECRET",
                ProtectedFiles.SECRET,
                "REPLICATEDLOG_TLS",
                "on",
                "SERVER_NAME",
                "node",
                "SERVER_CONFIG_DIR",
                config.toString(),
                "SERVER_OUTPUT_DIR",
                directory.resolve("output/node").toString(),
                "WLP_OUTPUT_DIR",
                directory.resolve("output").toString(),
                "UNPACKED_DIRECTORY",
                directory.resolve("unpacked").toString()));
        if (name.matches("TLS_.*_FILE")) {
            environment.putAll(Map.of(
                    "TLS_CERTIFICATE_FILE", "tls.crt", "TLS_KEY_FILE", "tls.key", "TLS_AUTHORITIES_FILE", "tls.crt"));
        }
        environment.compute(name, (key, valid) -> value.equals("unset") ? null : value);
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
    }
}
