package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.node.NodeSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands {@code init} and {@code token}. {@code SecureManualIT} runs nodes with their results. */
class InitTest {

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

    @Test
    void shouldKeepFilesPrivateAndSigningKeysOffTheNodes() throws IOException {
        box.init();

        List<String> keys = List.of(text("prod/ca.key"), text("prod/tokens.key"), text("prod/n2/node.key"));
        try (Stream<Path> files = Files.walk(folder.resolve("prod"))) {
            assertThat(files).hasSize(18).allSatisfy(file -> {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------");
                if (file.getParent().endsWith("n1")) {
                    assertThat(Files.readString(file)).doesNotContain(keys);
                }
            });
        }
        assertThat(folder.toFile().list()).containsExactly("prod");
    }

    @Test
    void shouldWarnOfTheDraftsOfAKilledInit() throws IOException {
        Path ofCreate = Files.createDirectory(folder.resolve(".init-draft-1"));
        assertThat(run("init @prod --nodes https://n1:8443").err()).contains(ofCreate + ", which can contain keys");

        Files.delete(ofCreate);
        Path ofAdd = Files.createDirectory(folder.resolve("prod/.init-draft-2"));
        assertThat(run("init @prod --add https://n2:8443").err()).contains(ofAdd + ", which can contain keys");

        Files.delete(ofAdd);
        assertThat(run("init @prod --add https://n3:8443").err()).isEmpty();
    }

    /** A common name may have only 64 characters, and the clock of a node may be behind. */
    @Test
    void shouldMakeCertificatesThatAStrictClientAccepts() throws Exception {
        String host = "a".repeat(60) + ".example.com";
        box.succeed("init @prod --nodes https://" + host + ",https://[::1]:9000 --also 10.0.0.9,LB");

        verify(host + "-443", "-verify_hostname", host);
        verify("__1-9000", "-verify_ip", "::1");
        verify("__1-9000", "-verify_ip", "10.0.0.9");
        verify("__1-9000", "-verify_hostname", "lb");
        verify(
                "__1-9000",
                "-attime",
                "" + Instant.now().minus(Duration.ofHours(14)).getEpochSecond());
    }

    @Test
    void shouldRenewWithTheSameKeyNamesAndPermissions() throws Exception {
        box.succeed("init @prod --nodes https://n1:8443 --also lb");
        Path file = folder.resolve("prod/n1/node.pem");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        X509Certificate earlier = certificate(file);

        box.succeed("init @prod --renew https://n1:8443 --also other");

        assertThat(certificate(file).getSerialNumber()).isNotEqualTo(earlier.getSerialNumber());
        assertThat(certificate(file).getPublicKey()).isEqualTo(earlier.getPublicKey());
        assertThat(Files.getPosixFilePermissions(file)).hasSize(4);
        for (String name : List.of("n1", "lb", "other")) {
            verify("n1", "-verify_hostname", name);
        }
    }

    @Test
    void shouldGiveAnAddedNodeTheSecretAndTheRevokedTokens() throws Exception {
        box.init();
        box.write("prod/n1/revoked", "billing\n");

        box.succeed("init @prod --add https://n0:8443");

        String secret = "REPLICATEDLOG_CLUSTER_SECRET";
        assertThat(NodeSettings.read(folder.resolve("prod/n0")))
                .containsEntry(
                        secret, NodeSettings.read(folder.resolve("prod/n2")).get(secret))
                .containsEntry("REPLICATEDLOG_NODES", "https://n1:8443,https://n2:8443,https://n0:8443");
        assertThat(text("prod/n0/revoked")).isEqualTo("billing\n");
        assertThat(text("prod/n0/tokens.pem")).isEqualTo(text("prod/n2/tokens.pem"));
        verify("n0", "-verify_hostname", "n0");
    }

    @Test
    void shouldGiveAnAddedNodeTheChangedSettingsWithTheirFiles() throws Exception {
        box.init();
        box.write("prod/n1/issuer.json", "keys");
        box.write("prod/n1/revoked", "billing");
        box.write("prod/n1/node.env", text("prod/n1/node.env") + """
                MP_JWT_VERIFY_ISSUER=https://issuer.example
                MP_JWT_VERIFY_PUBLICKEY_LOCATION=issuer.json
                REPLICATEDLOG_EXPIRE="audit-*=7y"
                REPLICATEDLOG_RECOVERY_ANSWERS=0
                REPLICATEDLOG_REVOKED_FILE=./revoked
                """);

        Result result = run("init @prod --add https://n4:8444");

        assertThat(NodeSettings.read(folder.resolve("prod/n4-8444")))
                .containsEntry("MP_JWT_VERIFY_ISSUER", "https://issuer.example")
                .containsEntry("REPLICATEDLOG_EXPIRE", "audit-*=7y")
                .containsEntry("HTTPS_PORT", "8444")
                .doesNotContainKey("REPLICATEDLOG_RECOVERY_ANSWERS");
        assertThat(text("prod/n4-8444/revoked")).isEqualTo("billing");
        assertThat(text("prod/n4-8444/issuer.json")).isEqualTo("keys");
        assertThat(result.out())
                .contains(
                        "Also copied: MP_JWT_VERIFY_ISSUER, MP_JWT_VERIFY_PUBLICKEY_LOCATION, REPLICATEDLOG_REVOKED_FILE, REPLICATEDLOG_EXPIRE.",
                        "for one node: REPLICATEDLOG_RECOVERY_ANSWERS.");
    }

    @Test
    void shouldPrintATokenWithItsRolesAndSayItsId() throws Exception {
        box.init();

        Result result = run("token Zoë --from @prod --valid 12h --write a-* --write b --read * --consume c"
                + " --backup --admin --read-all --write-all");

        JWTClaimsSet claims = SignedJWT.parse(result.out().strip()).getJWTClaimsSet();
        assertThat(claims.getSubject()).isEqualTo("Zoë");
        assertThat(String.join(" ", claims.getStringListClaim("groups")))
                .isEqualTo(
                        "log-admin log-backup log-consumer:c log-reader log-reader:* log-writer log-writer:a-* log-writer:b");
        assertThat(Duration.between(Instant.now(), claims.getExpirationTime().toInstant()))
                .isBetween(Duration.ofHours(11), Duration.ofHours(12));
        assertThat(result.err()).endsWith(" id " + claims.getJWTID() + "\n");
    }

    @Test
    void shouldShowTheIdTheRolesAndTheEndOfAToken() throws Exception {
        box.init();
        String token = box.succeed("token Zoë --from @prod --valid 12h --write a-* --backup");
        JWTClaimsSet claims = SignedJWT.parse(token.strip()).getJWTClaimsSet();
        box.write("leaked", token);
        String shown = "Name:  Zoë\nId:    " + claims.getJWTID() + "\nRoles: log-backup log-writer:a-*\nEnd:   "
                + claims.getExpirationTime().toInstant() + "\n";

        assertThat(box.succeed("token --show @leaked")).isEqualTo(shown);
        byte[] pasted = ("\uFEFFAuthorization: Bearer " + token + "\r\n").getBytes(UTF_8);
        assertThat(box.run("token --show -", new ByteArrayInputStream(pasted)).out())
                .isEqualTo(shown);
    }

    @Test
    void shouldShowATokenOfAnotherIssuerAsText() throws Exception {
        box.write(
                "other",
                Base64URL.encode("{\"alg\":\"RS256\"}") + "."
                        + Base64URL.encode("{\"sub\":\"7\",\"upn\":\"a\\nId: b\",\"exp\":60}") + ".AAAA");

        assertThat(box.succeed("token --show @other").lines())
                .containsExactly(
                        "Name:  a\\nId: b",
                        "Id:    none; to revoke this token, list all of it",
                        "Roles: none in the claim groups",
                        "End:   1970-01-01T00:01:00Z (expired)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            init @new                                              | Give one of
            init @new --nodes http://n1:8080                       | Invalid URL
            init @new --nodes https://n_1:8443                     | Invalid URL
            init @new --nodes https://n1:8443/api                  | Invalid URL
            init @new --nodes https://n1:8443,                     | Invalid URL
            init @new --nodes https://n1,https://N1:443            | the same node
            init @new --nodes https://n1 --also lb:443             | without scheme and port
            token a --from @prod --valid 1d                        | would allow nothing
            token a --from @prod --valid 1d --write *-eu           | Invalid --write
            token a --from @prod --valid 1d --read a,b             | Invalid --read
            token a --from @prod --valid 1d --consume LONG         | Invalid --consume
            token a --from @prod --valid 1d MANY                   | would be longer
            token a --from @prod --valid 90 --admin                | --valid must be
            token a --from @prod --valid 0d --admin                | --valid must be
            token a\tb --from @prod --valid 1d --admin             | control character
            token LONGLONG --from @prod --valid 1d --admin         | 1 to 256 bytes
            token a --from @prod/n1 --valid 1d --admin             | tokens.key does not exist
            token a --valid 1d --admin                             | Missing required option
            token --show @prod/ca.pem                              | no whole token
            token --show @new                                      | No such file
            token a --show @prod/ca.pem                            | allows no other argument
            token --show eyJhbGciOiJub25lIn0.LONG.                 | takes a file
            --config @prod/n1 status                               | allows no other argument
            """)
    void shouldRefuseWithTheCause(String line, String cause) {
        box.init();
        String many = IntStream.range(0, 150).mapToObj(i -> "--read LONG" + i).collect(Collectors.joining(" "));

        Result result = run(line.replace("MANY", many).replace("LONG", "x".repeat(195)));

        assertThat(result.status()).isNotZero();
        assertThat(result.out()).isEmpty();
        assertThat(result.err().lines()).first().asString().contains(cause);
        assertThat(folder.resolve("new")).doesNotExist();
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    private String text(String file) throws IOException {
        return Files.readString(folder.resolve(file));
    }

    private static X509Certificate certificate(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private void verify(String node, String option, String value) throws Exception {
        String command = "openssl verify -x509_strict -purpose sslserver -CAfile ca.pem %s %s %s/node.pem";
        Process openssl = new ProcessBuilder(
                        command.formatted(option, value, node).split(" "))
                .directory(folder.resolve("prod").toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(openssl.inputReader().lines()).containsExactly(node + "/node.pem: OK");
    }
}
