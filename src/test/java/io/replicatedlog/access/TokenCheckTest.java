package io.replicatedlog.access;

import static io.replicatedlog.access.AccessRefusedException.Reason.EXPIRED_TOKEN;
import static io.replicatedlog.access.AccessRefusedException.Reason.INVALID_TOKEN;
import static io.replicatedlog.access.AccessRefusedException.Reason.KEYS_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSAEncrypter;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.access.AccessRefusedException.Reason;
import io.replicatedlog.peers.HttpClients;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.RoleSettings;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens against an issuer that rotates its keys, fails and hangs, in virtual time. The present is second 1,000,000. */
class TokenCheckTest {

    private static final String VALID = "{\"iss\":\"me\",\"sub\":\"a\",\"groups\":[\"log-writer\"],\"exp\":9000000}";

    private static RSAKey first;
    private static RSAKey second;

    private final ManualTime time = new ManualTime();
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "mp.jwt.verify.issuer",
            "me",
            "mp.jwt.verify.audiences",
            "ALL_AUDIENCES",
            "mp.jwt.verify.publickey.location",
            "https://issuer.example/keys"));

    private CompletionStage<String> answer;
    private int fetches;
    private TokenCheck tokens;

    /** PIT calls this method before every single test. */
    @BeforeAll
    static void generate() throws JOSEException {
        if (second == null) {
            first = new RSAKeyGenerator(2048).keyID("first").generate();
            second = new RSAKeyGenerator(2048).keyID("second").generate();
        }
    }

    @BeforeEach
    void setUp() {
        time.setWallClock(1_000_000_000);
        publish(first);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "iss":"me","sub":"a","exp":1000001                  |                               |
            "iss":"me","sub":"a","exp":999701                   |                               |
            "iss":"me","sub":"a","exp":1000001.5                |                               |
            "iss":"me","sub":"a","exp":1e30                     |                               |
            "iss":"me","sub":"a","exp":1000001,"realm":"/alpha" |                               |
            "iss":"me","sub":"a","exp":999700                   |                               | expired at 1970-01-12T13:41:40Z
            "iss":"me","sub":"a","exp":999999                   | clock.skew=0                  | expired
            "iss":"me","sub":"a"                                |                               | no exp
            "iss":"me","sub":"a","exp":"1000001"                |                               | no exp
            "iss":"me","sub":"a","exp":2000000,"nbf":1000300    |                               |
            "iss":"me","sub":"a","exp":2000000,"nbf":1000301    |                               | not valid before
            "iss":"me","sub":"a","exp":2000000,"iat":1000301    | token.age=60                  | not valid before
            "iss":"me","sub":"a","exp":2000000,"iat":999900     | token.age=60                  |
            "iss":"me","sub":"a","exp":2000000,"iat":999000     | token.age=60                  | expired
            "iss":"me","sub":"a","exp":999000,"iat":998000      | token.age=86400               | expired
            "iss":"me","sub":"a","exp":2000000,"iat":999641     | token.age=60                  |
            "iss":"me","sub":"a","exp":2000000,"iat":999640     | token.age=60                  | expired
            "iss":"me","sub":"a","exp":2000000,"iat":1          |                               |
            "iss":"me","sub":"a","exp":2000000,"iat":1000301    |                               | not valid before
            "iss":"me","sub":"a","exp":2000000,"iat":1,"nbf":1000301 |                          | not valid before
            "iss":"me","sub":"a","exp":2000000,"iat":1000301,"nbf":1 |                          | not valid before
            "iss":"me","sub":"a","exp":2000000,"nbf":1000001    | clock.skew=0                  | not valid before
            "iss":"me","sub":"a","exp":999991                   | clock.skew=10                 |
            "iss":"me","sub":"a","exp":999990                   | clock.skew=10                 | expired
            "iss":"you","sub":"a","exp":1000001                 | issuer=ALL_ISSUERS            |
            "sub":"a","exp":1000001                             | issuer=ALL_ISSUERS            | MP_JWT_VERIFY_ISSUER
            "iss":"me","sub":"a","exp":1000001,"aud":"x"        | audiences=ALL_AUDIENCES       |
            "iss":"me","sub":"a","exp":1000001                  | publickey.algorithm=RS256     |
            "iss":"me","sub":"a","exp":1000001                  | publickey.algorithm=FROM_HEADER |
            "iss":"me","sub":"a","exp":2000000                  | token.age=60                  | no iat
            "iss":"me/","sub":"a","exp":1000001                 |                               | MP_JWT_VERIFY_ISSUER
            "sub":"a","exp":1000001                             |                               | MP_JWT_VERIFY_ISSUER
            "iss":"you","sub":"a","exp":1000001                 | issuer=me, you                |
            "iss":"","sub":"a","exp":1000001                    | issuer=me,,you                | MP_JWT_VERIFY_ISSUER
            "iss":"me","exp":1000001                            |                               | no name
            "iss":"me","sub":"a","exp":1000001,"aud":"x"        |                               |
            "iss":"me","sub":"a","exp":1000001,"aud":"log"      | audiences=shop,log            |
            "iss":"me","sub":"a","exp":1000001,"aud":["x","log"]| audiences=log                 |
            "iss":"me","sub":"a","exp":1000001,"aud":["x"]      | audiences=log                 | MP_JWT_VERIFY_AUDIENCES
            "iss":"me","sub":"a","exp":1000001                  | audiences=log                 | MP_JWT_VERIFY_AUDIENCES
            "iss":"me","sub":"a","exp":1000001                  | publickey.algorithm=ES256     | algorithm
            """)
    void shouldNameWhatIsWrongWithTheClaims(String claims, String setting, String refusal) throws Exception {
        if (setting != null) {
            settings.put("mp.jwt.verify." + setting.split("=")[0], setting.split("=")[1]);
        }
        start();
        String token = signed(first, "{" + claims + "}");

        if (refusal == null) {
            assertThat(tokens.check(token).name()).isEqualTo("a");
        } else {
            assertThatThrownBy(() -> tokens.check(token)).hasMessageContaining(refusal);
            assertRefused(token, refusal.startsWith("expired") ? EXPIRED_TOKEN : INVALID_TOKEN);
        }
    }

    @ParameterizedTest
    @CsvSource({"EdDSA, true", "Ed25519, false"})
    void shouldAcceptEd25519AsPemAndAsJwk(String algorithm, boolean isPem) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] key = pair.getPublic().getEncoded();
        answer = CompletableFuture.completedFuture(
                isPem
                        ? "-----BEGIN PUBLIC KEY-----\n" + Base64.getEncoder().encodeToString(key)
                                + "\n-----END PUBLIC KEY-----"
                        : "{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\""
                                + Base64URL.encode(Arrays.copyOfRange(key, 12, 44)) + "\"}");
        start();
        String header = Base64URL.encode("{\"alg\":\"" + algorithm + "\"}") + ".";
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(pair.getPrivate());
        signature.update((header + Base64URL.encode(VALID)).getBytes(StandardCharsets.UTF_8));
        String signed = "." + Base64URL.encode(signature.sign());

        assertThat(tokens.check(header + Base64URL.encode(VALID) + signed).name())
                .isEqualTo("a");
        assertRefused(header + Base64URL.encode(VALID.replace("writer", "admin")) + signed, INVALID_TOKEN);
        assertThatThrownBy(() ->
                        tokens.check(Base64URL.encode("{\"alg\":\"HS256\"}") + "." + Base64URL.encode(VALID) + signed))
                .hasMessageContaining("not among ES256, ES384, ES512, Ed25519, EdDSA, PS256");
        for (String misleading : List.of("{\"alg\":\"RS256\"}", "{\"alg\":\"EdDSA\",\"crit\":[\"x\"],\"x\":1}")) {
            String input = Base64URL.encode(misleading) + "." + Base64URL.encode(VALID);
            signature.update(input.getBytes(UTF_8));
            assertRefused(input + "." + Base64URL.encode(signature.sign()), INVALID_TOKEN);
        }
    }

    @Test
    void shouldReadRsaKeysInPkcs1() throws Exception {
        // In the encodings of Java, these keys follow a header of 24 and of 26 bytes.
        byte[] open = first.toPublicKey().getEncoded();
        byte[] secret = first.toPrivateKey().getEncoded();
        String pem = "-----BEGIN RSA %1$s KEY-----\n%2$s\n-----END RSA %1$s KEY-----\n";

        assertThat(KeySet.ofPublic(pem.formatted(
                                "PUBLIC",
                                Base64.getEncoder().encodeToString(Arrays.copyOfRange(open, 24, open.length))))
                        .fitting(Optional.empty()))
                .containsExactly(first.toPublicKey());
        assertThat(KeySet.ofPrivate(pem.formatted(
                                "PRIVATE",
                                Base64.getEncoder().encodeToString(Arrays.copyOfRange(secret, 26, secret.length))))
                        .fitting(Optional.empty()))
                .map(key -> ((RSAPrivateKey) key).getPrivateExponent())
                .containsExactly(first.toRSAPrivateKey().getPrivateExponent());
        assertThat(KeySet.ofPrivate(pem.replace("RSA ", "")
                                .formatted("PRIVATE", Base64.getEncoder().encodeToString(secret)))
                        .fitting(Optional.empty()))
                .containsExactly(first.toPrivateKey());
    }

    @Test
    void shouldNameALongLivedTokenNearItsEndWhileItIsInUse(@TempDir Path folder) throws Exception {
        start();
        String claims = "{\"iss\":\"me\",\"sub\":\"%s\",\"iat\":%d,\"exp\":%d}";
        Revocations revoked = Revocations.read(Files.writeString(folder.resolve("revoked"), "leaked"));
        try (LogLines lines = new LogLines(EndingTokens.class)) {
            for (int i = 0; i < 2; i++) {
                tokens.check(signed(first, claims.formatted("ending", 1, 1_100_000)));
                tokens.check(signed(first, claims.formatted("leaked", 1, 1_100_000)), revoked);
                tokens.check(signed(first, claims.formatted("young", 900_000, 9_000_000)));
                tokens.check(signed(first, claims.formatted("short-lived", 990_000, 1_000_100)));
            }

            assertThat(tokens.endingTokens(revoked)).isEqualTo(Map.of("ending", 100_000L));
            assertThat(lines.all()).singleElement().asString().contains("The token of ending expires at 1970-01-13T");
        }
        time.setWallClock(1_000_000_000 + 27 * 3_600_000);
        assertThat(tokens.endingTokens(revoked)).isEmpty();
    }

    @Test
    void shouldRefuseForgedTokens() throws Exception {
        start();
        String[] parts = signed(first, VALID).split("\\.");
        String admin = Base64URL.encode(VALID.replace("writer", "admin")).toString();
        JWSHeader withOwnKey = new JWSHeader.Builder(JWSAlgorithm.RS256)
                .jwk(second.toPublicJWK())
                .build();

        for (String forged : List.of(
                parts[0] + "." + admin + "." + parts[2],
                parts[0] + "." + admin + ".",
                Base64URL.encode("{\"alg\":\"none\"}") + "." + admin + ".",
                Base64URL.encode("null") + "." + admin + ".x",
                signed(
                        new JWSHeader(JWSAlgorithm.HS256),
                        new MACSigner(first.toPublicKey().getEncoded()),
                        VALID),
                signed(withOwnKey, new RSASSASigner(second), VALID),
                signed(
                        new JWSHeader(JWSAlgorithm.ES256),
                        new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate()),
                        VALID),
                signed(first, "[]"),
                "..",
                "a.b.c.d.e")) {
            assertRefused(forged, INVALID_TOKEN);
        }
    }

    @Test
    void shouldRefuseANameThatAnEntryCannotShow() throws Exception {
        start();
        String longest = "\u00fc".repeat(128);
        assertThat(tokens.check(named(longest)).name()).isEqualTo(longest);

        assertThatThrownBy(() -> tokens.check(named(longest + "a"))).hasMessageContaining("longer than 256 bytes");
        for (String odd : List.of("a\\nb", "a\\u0000", "\\u001b[2J", "a\\u001f", "a\u2028", "\u202Eb")) {
            assertThatThrownBy(() -> tokens.check(named(odd))).hasMessageContaining("control character");
        }
    }

    private static String named(String name) throws JOSEException {
        return signed(first, VALID.replace("\"a\"", '"' + name + '"'));
    }

    @Test
    void shouldLogAMalformedRoleOnceAndOnlyOfAValidToken() throws Exception {
        start();
        String claims = VALID.replace("log-writer", "log-writer:*-eu");
        try (LogLines lines = new LogLines(TokenCheck.class)) {
            assertThatThrownBy(() -> tokens.check(signed(second, claims.replace("-eu", "-us"))))
                    .isInstanceOf(AccessRefusedException.class);
            tokens.check(signed(first, claims));
            tokens.check(signed(first, claims.replace("9000000", "9000001")));

            assertThat(lines.all()).singleElement().asString().contains("log-writer:*-eu", "grants nothing");
        }
    }

    @Test
    void shouldRefuseARememberedTokenOnceItExpires() throws Exception {
        start();
        String token = signed(first, VALID.replace("9000000", "1000010"));
        assertThat(tokens.check(token).roles()).containsExactly("log-writer");

        time.advance(310_000);

        assertRefused(token, EXPIRED_TOKEN);
    }

    @Test
    void shouldAcceptANewKeyWithinASecondAndNeverRefuseItForGood() throws Exception {
        start();
        publish(first, second);
        String token = signed(second, VALID);

        assertRefused(token, KEYS_UNAVAILABLE);
        time.advance(IssuerKeys.PAUSE_MS);

        assertThat(tokens.check(token).name()).isEqualTo("a");
    }

    /** The answer to the earlier fetch may have been made before the key. */
    @Test
    void shouldRefuseAnUnknownKeyForGoodOnlyAfterALaterFetch() throws Exception {
        start();
        CompletableFuture<String> slow = new CompletableFuture<>();
        answer = slow;
        time.advance(IssuerKeys.PERIOD_MS);
        String token = signed(second, VALID);
        assertRefused(token, KEYS_UNAVAILABLE);

        slow.complete(new JWKSet(first).toString());
        assertRefused(token, KEYS_UNAVAILABLE);
        time.advance(IssuerKeys.PAUSE_MS);

        assertRefused(token, INVALID_TOKEN);
    }

    @Test
    void shouldRefuseAWithdrawnKeyWithinAMinute() throws Exception {
        start();
        String token = signed(first, VALID);
        tokens.check(token);

        publish();
        time.advance(IssuerKeys.PERIOD_MS);

        assertRefused(token, INVALID_TOKEN);
    }

    @Test
    void shouldAcceptKnownKeysWhileTheIssuerHangs() throws Exception {
        start();
        answer = new CompletableFuture<>();
        assertRefused(signed(second, VALID), KEYS_UNAVAILABLE);
        time.advance(IssuerKeys.PERIOD_MS);

        assertThat(tokens.check(signed(first, VALID)).name()).isEqualTo("a");
        assertThat(fetches).isEqualTo(2);
    }

    @Test
    void shouldAskClientsToRetryAndStayQuietForAnHourWithoutKeys() throws Exception {
        answer = CompletableFuture.failedFuture(new IOException("status 503"));
        String token = signed(first, VALID);
        try (LogLines lines = new LogLines(IssuerKeys.class)) {
            start();
            for (int s = 0; s < 3_600; s++) {
                assertRefused(token, KEYS_UNAVAILABLE);
                time.advance(1_000);
            }
            assertRefused(signed(first, VALID.replace("me", "another")), INVALID_TOKEN);
            assertThat(lines.all()).singleElement().asString().contains("status 503");
            assertThat(fetches).isBetween(400, 460);

            publish(first);
            time.advance(IssuerKeys.FAILED_PAUSE_MS);
            assertThat(tokens.check(token).name()).isEqualTo("a");
        }
    }

    @Test
    void shouldKeepItsKeysIfTheIssuerAnswersWithAPage() throws Exception {
        start();
        for (String page : List.of("<html>Maintenance</html>", "{\"error\":\"busy\"}", "")) {
            answer = CompletableFuture.completedFuture(page);
            time.advance(IssuerKeys.PERIOD_MS);

            assertThat(tokens.check(signed(first, VALID)).name()).isEqualTo("a");
        }
    }

    @Test
    void shouldNotLetStrangersFloodTheIssuer() throws Exception {
        start();
        String rest = signed(second, VALID).replaceFirst("^[^.]*", "");
        for (int i = 0; i < 5_000; i++) {
            assertRefused(Base64URL.encode("{\"alg\":\"RS256\",\"kid\":\"" + i + "\"}") + rest, KEYS_UNAVAILABLE);
            time.advance(2);
        }

        assertThat(fetches).isEqualTo(11);
    }

    @Test
    void shouldReadKeysInEveryForm(@TempDir Path directory) throws Exception {
        String der = Base64.getMimeEncoder().encodeToString(first.toPublicKey().getEncoded());
        String pem = "-----BEGIN PUBLIC KEY-----\r\n" + der + "\r\n-----END PUBLIC KEY-----\r\n";
        String jwk = first.toPublicJWK().toJSONString();
        String set = "{\"keys\":[{\"kty\":\"new\"},{\"kty\":\"RSA\"},{\"kty\":\"oct\",\"k\":\"AA\"}," + jwk + "]}";
        for (String form : List.of(
                pem,
                "\uFEFF" + pem,
                pem.replace("\r\n", "\\n"),
                pem.replace("\r\n", ""),
                der,
                jwk,
                jwk.replace("{", "{\"use\":\"\","),
                set,
                Base64URL.encode(set).toString())) {
            Path file = Files.write(directory.resolve("key"), form.getBytes(UTF_8));
            for (Map<String, String> given : List.of(
                    Map.of("mp.jwt.verify.publickey", form),
                    Map.of("mp.jwt.verify.publickey.location", file.toString()))) {
                assertThat(withoutUrl(given).check(signed(first, VALID)).name())
                        .as(form)
                        .isEqualTo("a");
            }
        }
    }

    @Test
    void shouldHaveOneFingerprintForTheSameKeysInAnyForm() throws Exception {
        start();
        Optional<String> ofFirst = tokens.fingerprint();
        TokenCheck inline = withoutUrl(Map.of(
                "mp.jwt.verify.publickey",
                Base64.getEncoder().encodeToString(first.toPublicKey().getEncoded())));
        assertThat(inline.fingerprint()).isPresent().isEqualTo(ofFirst);
        assertThat(inline.keysLagMs()).isZero();

        publish(first, second);
        time.advance(IssuerKeys.PERIOD_MS);

        assertThat(tokens.fingerprint()).isPresent().isNotEqualTo(ofFirst);
        assertThat(tokens.keysLagMs()).isEqualTo(90_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "jti":"leaked" | TOKEN
            "jti":"leaked" | Authorization: Bearer TOKEN  # from a ticket
            "jti":"leaked" | export secret="TOKEN"
            "iat":999999   | TOKEN
            "jti":""       | TOKEN
            """)
    void shouldRevokeATokenThatIsPastedIntoTheList(String claim, String line, @TempDir Path directory)
            throws Exception {
        start();
        String leaked = signed(first, VALID.replace("{", "{" + claim + ","));
        String other = signed(first, VALID);
        Path file = Files.writeString(directory.resolve("revoked"), "");
        Revocations revoked = Revocations.follow(file, time);

        Files.writeString(file, "\uFEFF" + line.replace("TOKEN", leaked) + "\r\n# " + other + "\r\n");
        time.advance(2_000);

        assertThat(revoked.has(tokens.check(leaked))).isTrue();
        assertThat(revoked.has(tokens.check(other))).isFalse();
        assertThat(tokens.check(leaked).tokenId()).matches(claim.contains("leaked") ? "leaked" : "[0-9a-f-]{36}");
        Files.writeString(file, tokens.check(leaked).tokenId());
        assertThat(Revocations.read(file).fingerprint()).isEqualTo(revoked.fingerprint());
    }

    @Test
    void shouldWarnOfATokenInTheListThatIsBrokenOverLines(@TempDir Path directory) throws Exception {
        String token = signed(first, VALID);
        int middle = token.indexOf('.') + 20;
        Path file = Files.writeString(directory.resolve("revoked"), "eye.doctor\n" + token + "\n");
        try (LogLines lines = new LogLines(Revocations.class)) {
            Revocations.follow(file, time);
            Files.writeString(file, "orders\n" + token.substring(0, middle) + "\n" + token.substring(middle));
            time.advance(10_000);

            assertThat(lines.at(Level.WARNING))
                    .singleElement()
                    .asString()
                    .contains("Line 2 of", "revokes nothing")
                    .doesNotContain("eyJ");
        }
    }

    @Test
    void shouldFollowAFileWithKeys(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.json"), new JWKSet(first).toString());
        tokens = withoutUrl(Map.of("mp.jwt.verify.publickey.location", file.toString()));
        time.advance(0);
        assertRefused(signed(second, VALID), INVALID_TOKEN);

        Files.writeString(file, new JWKSet(second).toString());
        time.advance(IssuerKeys.PERIOD_MS);

        assertThat(tokens.check(signed(second, VALID)).name()).isEqualTo("a");
        assertRefused(signed(first, VALID), INVALID_TOKEN);
    }

    /** No token asks for a new key, so only the periodic read can notice. */
    @Test
    void shouldRejectAKeyThatIsRemovedFromAFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.json"), new JWKSet(first).toString());
        tokens = withoutUrl(
                Map.of("mp.jwt.verify.publickey.location", file.toUri().toString()));
        assertThat(tokens.check(signed(first, VALID)).name()).isEqualTo("a");

        Files.writeString(file, new JWKSet(second).toString());
        time.advance(IssuerKeys.PERIOD_MS);

        assertRefused(signed(first, VALID), INVALID_TOKEN);
    }

    @Test
    void shouldIgnoreTheLocationOfKeysIfAKeyIsGiven(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.json"), new JWKSet(second).toString());
        tokens = withoutUrl(Map.of(
                "mp.jwt.verify.publickey",
                new JWKSet(first).toString(),
                "mp.jwt.verify.publickey.location",
                file.toString()));

        time.advance(IssuerKeys.PERIOD_MS);

        assertThat(tokens.check(signed(first, VALID)).name()).isEqualTo("a");
        assertRefused(signed(second, VALID), INVALID_TOKEN);
    }

    @Test
    void shouldAcceptEllipticCurvesAndEncryptedTokens(@TempDir Path directory) throws Exception {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        Path decryption = Files.writeString(directory.resolve("private.json"), second.toJSONString());
        tokens = withoutUrl(Map.of(
                "mp.jwt.verify.publickey",
                Base64.getEncoder().encodeToString(key.toPublicKey().getEncoded()),
                "mp.jwt.decrypt.key.location",
                decryption.toString()));
        String plain = signed(new JWSHeader(JWSAlgorithm.ES256), new ECDSASigner(key), VALID);

        assertThat(tokens.check(encrypted(plain, JWEAlgorithm.RSA_OAEP_256, second))
                        .name())
                .isEqualTo("a");
        assertRefused(plain, INVALID_TOKEN);
        assertRefused(encrypted(plain, JWEAlgorithm.RSA_OAEP_256, first), INVALID_TOKEN);
        assertRefused(encrypted(plain, JWEAlgorithm.parse("RSA1_5"), second), INVALID_TOKEN);
    }

    private static String encrypted(String token, JWEAlgorithm algorithm, RSAKey key) throws JOSEException {
        JWEObject encrypted = new JWEObject(new JWEHeader(algorithm, EncryptionMethod.A256GCM), new Payload(token));
        encrypted.encrypt(new RSAEncrypter(key));
        return encrypted.serialize();
    }

    @Test
    void shouldRejectATokenThatNamesAnotherKeyThanItsSigner() throws Exception {
        publish(first, second);
        start();

        assertRefused(signed(new RSAKey.Builder(first).keyID("second").build(), VALID), INVALID_TOKEN);
        assertThat(tokens.check(signed(new RSAKey.Builder(second).keyID(null).build(), VALID))
                        .name())
                .isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            issuer              | ','           | MP_JWT_VERIFY_ISSUER
            publickey           | no key        | MP_JWT_VERIFY_PUBLICKEY
            publickey.location  | https://a b/  | MP_JWT_VERIFY_PUBLICKEY_LOCATION
            publickey.algorithm | HS256         | MP_JWT_VERIFY_PUBLICKEY_ALGORITHM
            clock.skew          | 5m            | MP_JWT_VERIFY_CLOCK_SKEW
            """)
    void shouldRefuseSettingsWithWhichNoTokenPasses(String name, String value, String variable) {
        settings.put("mp.jwt.verify." + name, value);

        assertThatThrownBy(this::read)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(variable + " is");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://login.example", "ALL_ISSUERS", "replicated-log,me"})
    void shouldRequireAnAudienceOfEveryIssuerButThatOfInit(String issuers) {
        settings.put("mp.jwt.verify.audiences", " ,");
        settings.put("mp.jwt.verify.issuer", "replicated-log");
        assertThat(read().audiences).isEmpty();

        settings.put("mp.jwt.verify.issuer", issuers);
        assertThatThrownBy(this::read).hasMessageContainingAll("MP_JWT_VERIFY_AUDIENCES is", "ALL_AUDIENCES if");
    }

    @Test
    void shouldDropAWithdrawnKeyAfterTheThreadOfTheHttpClientHasEnded() throws Exception {
        AtomicReference<RSAKey> published = new AtomicReference<>(first);
        HttpServer issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(new JWKSet(published.get()).toString().getBytes(StandardCharsets.UTF_8));
            }
        });
        issuer.start();
        try {
            settings.put(
                    "mp.jwt.verify.publickey.location",
                    "http://127.0.0.1:" + issuer.getAddress().getPort());
            AtomicReference<Runnable> nextFetch = new AtomicReference<>();
            Set<Thread> others = Thread.getAllStackTraces().keySet();
            tokens = new TokenCheck(
                    read(),
                    RoleSettings.DEFAULT,
                    HttpClients.ofIssuer(false),
                    (delayMs, task) -> {
                        nextFetch.set(task);
                        return () -> {};
                    },
                    time);
            tokens.firstFetch().get(1, TimeUnit.MINUTES);
            Optional<String> before = tokens.fingerprint();
            Thread selector = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !others.contains(thread) && thread.getName().endsWith("SelectorManager"))
                    .findAny()
                    .orElseThrow();

            selector.interrupt();
            selector.join();
            published.set(second);
            nextFetch.getAndSet(null).run();

            await().atMost(1, TimeUnit.MINUTES).until(() -> nextFetch.get() != null);
            assertThat(tokens.fingerprint()).isNotEqualTo(before);
            assertThatThrownBy(() -> tokens.check(signed(first, VALID))).isInstanceOf(AccessRefusedException.class);
        } finally {
            issuer.stop(0);
        }
    }

    private void publish(RSAKey... keys) {
        answer = CompletableFuture.completedFuture(new JWKSet(List.of(keys)).toString());
    }

    private TokenSettings read() {
        return new TokenSettings(name -> Optional.ofNullable(settings.get(name)));
    }

    private void start() {
        IssuerKeys keys = new IssuerKeys(
                "the issuer",
                () -> {
                    fetches++;
                    return answer;
                },
                Optional.empty(),
                time,
                time);
        keys.start();
        time.advance(0);
        tokens = new TokenCheck(read(), RoleSettings.DEFAULT, keys, time);
    }

    private TokenCheck withoutUrl(Map<String, String> given) {
        settings.keySet().removeIf(name -> name.contains("publickey"));
        settings.putAll(given);
        return new TokenCheck(read(), RoleSettings.DEFAULT, () -> null, time, time);
    }

    private void assertRefused(String token, Reason reason) {
        assertThatThrownBy(() -> tokens.check(token))
                .as(token)
                .isInstanceOfSatisfying(
                        AccessRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }

    private static String signed(RSAKey key, String claims) throws JOSEException {
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build();
        return signed(header, new RSASSASigner(key), claims);
    }

    private static String signed(JWSHeader header, JWSSigner signer, String claims) throws JOSEException {
        JWSObject token = new JWSObject(header, new Payload(claims));
        token.sign(signer);
        return token.serialize();
    }
}
