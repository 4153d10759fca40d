package io.replicatedlog.access;

import static java.util.stream.Collectors.toUnmodifiableSet;

import com.nimbusds.jose.JWSAlgorithm;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.Settings;
import io.replicatedlog.syntax.OwnIssuer;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The settings of MicroProfile JWT, which say what a valid token is. Immutable. */
public final class TokenSettings {

    private static final String KEY = "mp.jwt.verify.publickey";
    private static final String LOCATION = "mp.jwt.verify.publickey.location";
    private static final String ISSUER = "mp.jwt.verify.issuer";
    private static final String AUDIENCES = "mp.jwt.verify.audiences";
    private static final String ALL_AUDIENCES = "ALL_AUDIENCES";
    private static final String ALGORITHM = "mp.jwt.verify.publickey.algorithm";
    private static final String DECRYPTION = "mp.jwt.decrypt.key.location";

    private static final long DEFAULT_SKEW_S = 300;

    /** Only signatures with a key pair: with a shared key, the public key would sign tokens. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Stream.concat(
                    JWSAlgorithm.Family.RSA.stream(),
                    Stream.of(
                            JWSAlgorithm.ES256,
                            JWSAlgorithm.ES384,
                            JWSAlgorithm.ES512,
                            JWSAlgorithm.EdDSA,
                            JWSAlgorithm.Ed25519))
            .collect(toUnmodifiableSet());

    final Set<String> issuers;

    /** Empty if every audience is valid. */
    final Set<String> audiences;

    final Set<JWSAlgorithm> algorithms;

    /** The difference of clocks that is tolerated. */
    final long skewMs;

    /** The longest time since a token was issued; 0 for no limit. */
    final long maxAgeMs;

    /** Present if all tokens are encrypted. */
    final Optional<KeySet> decryption;

    private final Optional<String> cookie;
    private final Optional<String> key;

    /** Empty if the setting has the key itself. */
    private final Optional<KeyPlace> place;

    /** Empty if the keys are at a URL, which may become available later. */
    private final Optional<KeySet> keys;

    /** @throws ConfigurationException if the node could accept no token, or those of other applications */
    public TokenSettings(Settings settings) {
        key = settings.get(KEY);
        place = settings.get(LOCATION).filter(any -> key.isEmpty()).map(text -> new KeyPlace(variable(LOCATION), text));
        keys = key.map(TokenSettings::inline).or(this::keysOfPlace);
        issuers = list(settings, ISSUER);
        if (issuers.isEmpty()) {
            throw new ConfigurationException(variable(ISSUER), "", "the claim iss of the tokens");
        }
        Set<String> named = list(settings, AUDIENCES);
        if (named.isEmpty() && !issuers.equals(Set.of(OwnIssuer.NAME))) {
            throw new ConfigurationException(
                    variable(AUDIENCES),
                    "",
                    "the claim aud of this log's tokens, because the issuer's tokens for other applications would pass too; or "
                            + ALL_AUDIENCES + " if the issuer serves only this log");
        }
        audiences = named.contains(ALL_AUDIENCES) ? Set.of() : named;
        algorithms = algorithms(list(settings, ALGORITHM));
        skewMs = 1_000 * seconds(settings, "mp.jwt.verify.clock.skew", DEFAULT_SKEW_S);
        maxAgeMs = 1_000 * seconds(settings, "mp.jwt.verify.token.age", 0);
        decryption = settings.get(DECRYPTION)
                .map(text -> new KeyPlace(variable(DECRYPTION), text).readFile(KeySet::ofPrivate));
        cookie = settings.get("mp.jwt.token.header")
                .filter("Cookie"::equalsIgnoreCase)
                .map(any -> settings.get("mp.jwt.token.cookie").orElse("Bearer"));
    }

    /** @throws ConfigurationException if the node could accept no token */
    public static void check(Settings settings) {
        new TokenSettings(settings);
    }

    public TokenPlace tokenPlace() {
        return new TokenPlace(cookie);
    }

    /**
     * Begins to follow the issuer's keys.
     *
     * @param clients asked for each fetch, if the keys are at a URL
     */
    IssuerKeys followKeys(Supplier<HttpClient> clients, Scheduler scheduler, Clock clock) {
        IssuerKeys followed;
        if (place.isEmpty()) {
            followed = new IssuerKeys(
                    variable(KEY), () -> CompletableFuture.completedFuture(key.orElseThrow()), keys, scheduler, clock);
        } else if (place.get().isUrl()) {
            followed = new IssuerKeys(
                    place.get().toString(), () -> place.get().fetch(clients.get()), keys, scheduler, clock);
        } else {
            followed = new IssuerKeys(place.get().toString(), place.get()::read, keys, scheduler, clock);
        }
        followed.start();
        return followed;
    }

    /** Returns whether a new key can appear between two requests. A file changes only with an operator's step. */
    boolean hasKeysAtUrl() {
        return keys.isEmpty();
    }

    private Optional<KeySet> keysOfPlace() {
        KeyPlace given = place.orElseThrow(
                () -> new ConfigurationException(variable(LOCATION), "", "a file or URL with the issuer's public key"));
        if (given.isUrl()) {
            given.request();
            return Optional.empty();
        }
        return Optional.of(given.readFile(KeySet::ofPublic));
    }

    private static KeySet inline(String text) {
        try {
            return KeySet.ofPublic(text);
        } catch (IOException e) {
            throw new ConfigurationException(variable(KEY), "a public key as PEM or JWK");
        }
    }

    private static Set<JWSAlgorithm> algorithms(Set<String> names) {
        Set<JWSAlgorithm> named = names.stream().map(JWSAlgorithm::parse).collect(toUnmodifiableSet());
        if (names.isEmpty() || names.contains("FROM_HEADER")) {
            return ALGORITHMS;
        }
        if (!ALGORITHMS.containsAll(named)) {
            throw new ConfigurationException(
                    variable(ALGORITHM),
                    String.join(",", names),
                    "RS, PS or ES with 256, 384 or 512, such as RS256; or EdDSA");
        }
        return named;
    }

    private static Set<String> list(Settings settings, String name) {
        return settings.get(name).stream()
                .flatMap(text -> Stream.of(text.split(",")))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .collect(toUnmodifiableSet());
    }

    private static long seconds(Settings settings, String name, long byDefault) {
        String text = settings.get(name).map(String::strip).orElse(Long.toString(byDefault));
        if (!text.matches("\\d{1,12}")) {
            throw new ConfigurationException(variable(name), text, "a whole number of seconds");
        }
        return Long.parseLong(text);
    }

    private static String variable(String property) {
        return property.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
