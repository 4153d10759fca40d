package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.Base64;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys in a text: PEM, a JWK or a set of JWKs, each also in Base64. Immutable.
 *
 * @param keys empty if the issuer has withdrawn all its keys
 */
record KeySet(List<Named> keys) {

    private static final Pattern PEM = Pattern.compile("-----BEGIN ([A-Z ]+)-----([^-]*)-----END \\1-----");

    /** @param id the {@code kid}; a key without one fits every token */
    record Named(Optional<String> id, Key key) {}

    /** The keys that fit a token with this {@code kid}. */
    List<Key> fitting(Optional<String> id) {
        return keys.stream()
                .filter(named ->
                        id.isEmpty() || named.id().isEmpty() || named.id().equals(id))
                .map(Named::key)
                .toList();
    }

    /** Reads the keys that check signatures. */
    static KeySet ofPublic(String text) throws IOException {
        return parse(text, false);
    }

    /** Reads the keys that decrypt tokens. */
    static KeySet ofPrivate(String text) throws IOException {
        return parse(text, true);
    }

    private static KeySet parse(String given, boolean isPrivate) throws IOException {
        String text = given.replace("\uFEFF", "").strip();
        if (text.isEmpty()) {
            throw new IOException("the file is empty");
        }
        try {
            if (text.startsWith("{")) {
                return fromJson(text, isPrivate);
            }
            if (text.contains("-----BEGIN")) {
                // A key in an environment variable often has the two characters \n for its line ends.
                return fromPem(text.replace("\\n", "\n"), isPrivate);
            }
            byte[] bytes = new Base64(text).decode();
            return bytes.length > 0 && bytes[0] == '{'
                    ? fromJson(new String(bytes, UTF_8), isPrivate)
                    : new KeySet(List.of(new Named(Optional.empty(), fromDer(bytes, isPrivate))));
        } catch (ParseException | GeneralSecurityException | RuntimeException e) {
            throw new IOException("the file has no " + (isPrivate ? "private" : "public") + " key as PEM or JWK", e);
        }
    }

    /** A set can have keys of other kinds and for other uses. Those are left out. */
    private static KeySet fromJson(String text, boolean isPrivate) throws ParseException {
        Map<String, Object> json = JSONObjectUtils.parse(text);
        Map<String, Object>[] set = JSONObjectUtils.getJSONObjectArray(json, "keys");
        List<Map<String, Object>> listed = set == null ? List.of(json) : List.of(set);
        List<Named> keys =
                listed.stream().flatMap(one -> fromJwk(one, isPrivate).stream()).toList();
        if (keys.isEmpty() && !listed.isEmpty()) {
            throw new ParseException("no usable key", 0);
        }
        return new KeySet(keys);
    }

    private static Optional<Named> fromJwk(Map<String, Object> json, boolean isPrivate) {
        try {
            json.remove("use", "");
            JWK jwk = JWK.parse(json);
            boolean isForOtherUse = (isPrivate ? "sig" : "enc").equals(json.get("use"));
            if (isForOtherUse || !(jwk instanceof AsymmetricJWK pair)) {
                return Optional.empty();
            }
            return Optional.<Key>ofNullable(isPrivate ? pair.toPrivateKey() : pair.toPublicKey())
                    .map(key -> new Named(Optional.ofNullable(jwk.getKeyID()), key));
        } catch (ParseException | JOSEException e) {
            return Optional.empty();
        }
    }

    private static KeySet fromPem(String text, boolean isPrivate) throws GeneralSecurityException {
        List<Named> keys = new ArrayList<>();
        Matcher block = PEM.matcher(text);
        while (block.find()) {
            byte[] bytes = new Base64(block.group(2)).decode();
            if (block.group(1).equals(isPrivate ? "PRIVATE KEY" : "PUBLIC KEY")) {
                keys.add(new Named(Optional.empty(), fromDer(bytes, isPrivate)));
            } else if (block.group(1).equals("CERTIFICATE") && !isPrivate && keys.isEmpty()) {
                // Only the first certificate of a chain is the issuer's.
                Key key = CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(bytes))
                        .getPublicKey();
                keys.add(new Named(Optional.empty(), key));
            }
        }
        if (keys.isEmpty()) {
            throw new InvalidKeySpecException("no usable key");
        }
        return new KeySet(List.copyOf(keys));
    }

    private static Key fromDer(byte[] bytes, boolean isPrivate) throws GeneralSecurityException {
        if (isPrivate) {
            return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(bytes));
        }
        try {
            return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(bytes));
        } catch (InvalidKeySpecException notRsa) {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(bytes));
        }
    }
}
