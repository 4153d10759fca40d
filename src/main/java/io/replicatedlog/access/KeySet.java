package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.replicatedlog.rules.Fingerprint;
import io.replicatedlog.syntax.Pem;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys in a text: PEM, a JWK or a set of JWKs, each also in Base64. Immutable.
 *
 * @param keys empty if the issuer has withdrawn all its keys
 */
record KeySet(List<Named> keys) {

    /** The bytes of DER before the 32 bytes of such a key. */
    private static final String ED25519_PREFIX = "302a300506032b6570032100";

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

    /** The same for the same keys, whatever their order, their format and their ids. */
    String fingerprint() {
        return Fingerprint.of(keys.stream()
                .map(named -> HexFormat.of().formatHex(named.key().getEncoded()))
                .toList());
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
        String text = TextEncoding.withoutMarks(given).strip();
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
            if (!isForOtherUse
                    && !isPrivate
                    && jwk instanceof OctetKeyPair edwards
                    && Curve.Ed25519.equals(edwards.getCurve())) {
                byte[] encoded =
                        HexFormat.of().parseHex(ED25519_PREFIX + HexFormat.of().formatHex(edwards.getDecodedX()));
                return Optional.of(new Named(Optional.ofNullable(jwk.getKeyID()), fromDer(encoded, false)));
            }
            if (isForOtherUse || !(jwk instanceof AsymmetricJWK pair)) {
                return Optional.empty();
            }
            return Optional.<Key>ofNullable(isPrivate ? pair.toPrivateKey() : pair.toPublicKey())
                    .map(key -> new Named(Optional.ofNullable(jwk.getKeyID()), key));
        } catch (ParseException | JOSEException | GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private static KeySet fromPem(String text, boolean isPrivate) throws GeneralSecurityException {
        List<Named> keys = new ArrayList<>();
        for (Pem.Block block : new Pem(text).blocks()) {
            if (block.label().equals(isPrivate ? "PRIVATE KEY" : "PUBLIC KEY")) {
                keys.add(new Named(Optional.empty(), fromDer(block.bytes(), isPrivate)));
            } else if (block.label().equals(isPrivate ? "RSA PRIVATE KEY" : "RSA PUBLIC KEY")) {
                keys.add(new Named(Optional.empty(), fromPkcs1(block.bytes(), isPrivate)));
            } else if (block.label().equals("CERTIFICATE") && !isPrivate && keys.isEmpty()) {
                // Only the first certificate of a chain is the issuer's.
                keys.add(new Named(Optional.empty(), block.certificate().getPublicKey()));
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
            boolean isEdwards = HexFormat.of().formatHex(bytes).startsWith(ED25519_PREFIX);
            return KeyFactory.getInstance(isEdwards ? "Ed25519" : "EC").generatePublic(new X509EncodedKeySpec(bytes));
        }
    }

    /** PKCS#1 is a sequence of integers in DER. A private key begins with a version. */
    private static Key fromPkcs1(byte[] bytes, boolean isPrivate) throws GeneralSecurityException {
        ByteBuffer sequence = ByteBuffer.wrap(nextValue(ByteBuffer.wrap(bytes)));
        List<BigInteger> numbers = new ArrayList<>();
        while (sequence.hasRemaining()) {
            numbers.add(new BigInteger(nextValue(sequence)));
        }
        KeyFactory rsa = KeyFactory.getInstance("RSA");
        return isPrivate
                ? rsa.generatePrivate(new RSAPrivateKeySpec(numbers.get(1), numbers.get(3)))
                : rsa.generatePublic(new RSAPublicKeySpec(numbers.get(0), numbers.get(1)));
    }

    /** Reads a tag, a length of at most two bytes, and the value. */
    private static byte[] nextValue(ByteBuffer der) {
        der.get();
        int first = Byte.toUnsignedInt(der.get());
        int length = first == 0x82
                ? Short.toUnsignedInt(der.getShort())
                : first == 0x81 ? Byte.toUnsignedInt(der.get()) : first;
        byte[] value = new byte[length];
        der.get(value);
        return value;
    }
}
