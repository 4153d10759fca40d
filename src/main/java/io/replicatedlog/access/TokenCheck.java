package io.replicatedlog.access;

import static io.replicatedlog.access.AccessRefusedException.Reason.EXPIRED_TOKEN;
import static io.replicatedlog.access.AccessRefusedException.Reason.INVALID_TOKEN;
import static io.replicatedlog.access.AccessRefusedException.Reason.KEYS_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.RSADecrypter;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.settings.RoleSettings;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.EdECPublicKey;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/** Decides whether a token is valid, and whose it is. Never waits. Thread-safe. */
public final class TokenCheck {

    /** Checking a signature takes about as long as an append, so valid tokens are remembered. Each has at most 32 KiB. */
    private static final int MAX_REMEMBERED = 1_000;

    private static final int MAX_NAME_BYTES = 256;

    private static final Logger LOG = Logger.getLogger(TokenCheck.class.getName());

    /** The malformed roles that were logged. */
    private final Set<String> malformed = ConcurrentHashMap.newKeySet();

    private final EndingTokens ending = new EndingTokens();
    private final TokenSettings settings;
    private final RoleSettings roles;
    private final IssuerKeys keys;
    private final Clock clock;
    private final Map<String, Verified> remembered = new ConcurrentHashMap<>();

    /** A token that is valid between two times, as long as the issuer's keys are the same. */
    private record Verified(Caller caller, long fromMs, long untilMs, long remindFromMs, KeySet by) {}

    /**
     * Begins to fetch the issuer's keys.
     *
     * @param clients supplies the client for the issuer, if its keys are at a URL
     */
    public TokenCheck(
            TokenSettings settings,
            RoleSettings roles,
            Supplier<HttpClient> clients,
            Scheduler scheduler,
            Clock clock) {
        this(settings, roles, settings.followKeys(clients, scheduler, clock), clock);
    }

    TokenCheck(TokenSettings settings, RoleSettings roles, IssuerKeys keys, Clock clock) {
        this.settings = settings;
        this.roles = roles;
        this.keys = keys;
        this.clock = clock;
    }

    /** Completes when the issuer has first answered, or failed. */
    public CompletableFuture<Void> firstFetch() {
        return keys.firstFetch();
    }

    /** The same on nodes that accept tokens from the same keys; empty until the keys are fetched. */
    public Optional<String> fingerprint() {
        return keys.present().map(KeySet::fingerprint);
    }

    /**
     * The time for which the nodes may differ after an issuer has changed its keys: a period, a slow fetch, and a retry. A
     * file changes only with an operator's step, whose progress the operator wants to see at once.
     */
    public long keysLagMs() {
        return settings.hasKeysAtUrl() ? IssuerKeys.PERIOD_MS + 2_000L * KeyPlace.TIMEOUT_S : 0;
    }

    Caller check(String token) {
        return check(token, Revocations.NONE);
    }

    /** @param revocations a revoked token is valid here, but needs no renewal */
    public Caller check(String token, Revocations revocations) {
        Verified verified = remembered.get(token);
        if (verified == null || verified.by() != keys.present().orElseThrow()) {
            verified = verify(token);
            if (remembered.size() >= MAX_REMEMBERED) {
                remembered.clear();
            }
            remembered.put(token, verified);
        }
        long nowMs = clock.wallClockMs();
        if (nowMs - settings.skewMs >= verified.untilMs()) {
            throw new AccessRefusedException(
                    EXPIRED_TOKEN,
                    "The token expired at " + Instant.ofEpochMilli(verified.untilMs()),
                    verified.caller());
        }
        if (nowMs + settings.skewMs < verified.fromMs()) {
            throw invalid("The token is not valid before " + Instant.ofEpochMilli(verified.fromMs()));
        }
        if (nowMs >= verified.remindFromMs() && !revocations.has(verified.caller())) {
            ending.used(verified.caller(), nowMs);
        }
        return verified.caller();
    }

    /** The seconds that the {@linkplain EndingTokens ending tokens} have left, by their names. */
    public Map<String, Long> endingTokens(Revocations revocations) {
        return ending.remainingSeconds(clock.wallClockMs(), revocations);
    }

    /** The checks that need no key come first, so that a token which can never pass gets 401 while the issuer is down. */
    private Verified verify(String token) {
        JWSObject signed = parse(token);
        Map<String, Object> json = signed.getPayload().toJSONObject();
        if (json == null) {
            throw invalid("The claims of the token are not a JSON object");
        }
        TokenClaims claims = new TokenClaims(json::get, roles);
        if (!settings.algorithms.contains(signed.getHeader().getAlgorithm())) {
            throw invalid("The algorithm of the token's signature is not among "
                    + settings.algorithms.stream()
                            .map(JWSAlgorithm::getName)
                            .sorted()
                            .collect(Collectors.joining(", ")));
        }
        if (!(json.get("iss") instanceof String issuer
                && (settings.issuers.contains(issuer) || settings.issuers.contains("ALL_ISSUERS")))) {
            throw invalid("The token's iss differs from MP_JWT_VERIFY_ISSUER");
        }
        if (!settings.audiences.isEmpty() && claims.texts("aud").noneMatch(settings.audiences::contains)) {
            throw invalid("The token's aud is not among MP_JWT_VERIFY_AUDIENCES");
        }
        String name = claims.name()
                .orElseThrow(() -> invalid("The token has no name: it needs upn, preferred_username or sub"));
        requireStorable(name);
        long untilMs = timeMs(json, "exp");
        if (settings.maxAgeMs > 0) {
            untilMs = Math.min(untilMs, timeMs(json, "iat") + settings.maxAgeMs);
        }
        long fromMs = Math.max(
                json.get("nbf") == null ? 0 : timeMs(json, "nbf"), json.get("iat") == null ? 0 : timeMs(json, "iat"));
        KeySet signer = checkSignature(signed);
        Set<String> named = claims.roles();
        Caller caller =
                new Caller(name, named, roles.claim(), new Rights(named), TokenId.of(signed.getPayload()), untilMs);
        caller.rights().malformed().forEach(role -> logOnce(role, name));
        return new Verified(caller, fromMs, untilMs, EndingTokens.remindFromMs(fromMs, untilMs), signer);
    }

    /** Each entry stores the name, and people read it in terminals and log files. */
    private static void requireStorable(String name) {
        if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
            throw invalid("The token's name is longer than " + MAX_NAME_BYTES + " bytes");
        }
        if (LogText.hasControls(name)) {
            throw invalid("The token's name has a control character");
        }
    }

    private void logOnce(String role, String name) {
        String shown = LogText.of(role);
        if (malformed.size() < MAX_REMEMBERED && malformed.add(shown)) {
            LOG.warning("The role " + shown + " in the token of " + name + " is malformed, and grants nothing;"
                    + " valid roles look like log-reader, log-writer:order-* or log-consumer:billing");
        }
    }

    /** @return the keys of which one has signed the token */
    private KeySet checkSignature(JWSObject signed) {
        KeySet present = keys.present()
                .orElseThrow(() -> new AccessRefusedException(
                        KEYS_UNAVAILABLE, "This node has not received the issuer's keys yet; try again in a moment"));
        Optional<String> id = Optional.ofNullable(signed.getHeader().getKeyID());
        List<Key> fitting = present.fitting(id);
        if (fitting.stream().anyMatch(key -> isSigned(signed, key))) {
            return present;
        }
        if (fitting.isEmpty() && settings.hasKeysAtUrl()) {
            // A fetch can end between the two looks at the keys.
            if (!keys.isCertainlyUnknown(id.orElse("")) || keys.present().orElseThrow() != present) {
                throw new AccessRefusedException(
                        KEYS_UNAVAILABLE, "This node is asking the issuer for the token's key; try again in a moment");
            }
        } else {
            keys.fetchSoon();
        }
        throw invalid(
                fitting.isEmpty()
                        ? "The issuer has no key with the token's kid"
                        : "The token's signature does not match the issuer's key");
    }

    private static boolean isSigned(JWSObject signed, Key key) {
        try {
            return key instanceof EdECPublicKey edwards
                    ? isSignedByEdDsa(signed, edwards)
                    : signed.verify(new DefaultJWSVerifierFactory().createJWSVerifier(signed.getHeader(), key));
        } catch (JOSEException | GeneralSecurityException e) {
            return false; // the key is of another kind
        }
    }

    /** Nimbus needs another library for this algorithm; Java has it. */
    private static boolean isSignedByEdDsa(JWSObject signed, EdECPublicKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("EdDSA");
        signature.initVerify(key);
        signature.update(signed.getSigningInput());
        return JWSAlgorithm.Family.ED.contains(signed.getHeader().getAlgorithm())
                && signed.getHeader().getCriticalParams() == null
                && signature.verify(signed.getSignature().decode());
    }

    private JWSObject parse(String token) {
        try {
            return JWSObject.parse(settings.decryption.isPresent() ? decrypt(JWEObject.parse(token)) : token);
        } catch (ParseException | RuntimeException e) {
            throw invalid(
                    "The token is not a signed " + (settings.decryption.isPresent() ? "and encrypted " : "") + "JWT");
        }
    }

    private String decrypt(JWEObject encrypted) {
        Optional<String> id = Optional.ofNullable(encrypted.getHeader().getKeyID());
        for (Key key : settings.decryption.orElseThrow().fitting(id)) {
            if (decrypts(encrypted, key)) {
                return encrypted.getPayload().toString();
            }
        }
        throw invalid("The token is not encrypted for the key in MP_JWT_DECRYPT_KEY_LOCATION");
    }

    private static boolean decrypts(JWEObject encrypted, Key key) {
        try {
            if (!encrypted.getHeader().getAlgorithm().getName().startsWith("RSA-OAEP")) {
                return false;
            }
            encrypted.decrypt(new RSADecrypter((PrivateKey) key));
            return true;
        } catch (JOSEException e) {
            return false;
        }
    }

    /** Times beyond the year 9999 count as that year. */
    private static long timeMs(Map<String, Object> claims, String name) {
        if (claims.get(name) instanceof Number seconds) {
            return 1_000 * Math.max(0, Math.min(seconds.longValue(), 253_402_300_799L));
        }
        throw invalid("The token has no " + name + " in seconds since 1970");
    }

    private static AccessRefusedException invalid(String why) {
        return new AccessRefusedException(INVALID_TOKEN, why);
    }
}
