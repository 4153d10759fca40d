package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.backup.FileNames;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A named public key of Ed25519, with its text as in signed-note: {@code name+id+key}. */
public final class VerifierKey {

    static final String ALGORITHM = "Ed25519";
    static final int KEY_BYTES = 32;
    static final int ID_BYTES = 4;

    /** Name, id and key. */
    static final Pattern TEXT = Pattern.compile("([^+\\s]+)\\+([0-9a-f]{8})\\+(\\S*)");

    private static final byte TYPE = 1;

    /** The bytes in front of the key in the encoding of X.509 (RFC 8410). */
    private static final byte[] X509_HEADER = HexFormat.of().parseHex("302a300506032b6570032100");

    private final String name;
    private final byte[] key;

    private VerifierKey(String name, byte[] key) {
        this.name = name;
        this.key = key;
    }

    static VerifierKey of(String name, PublicKey key) {
        byte[] encoded = key.getEncoded();
        return new VerifierKey(name, Arrays.copyOfRange(encoded, X509_HEADER.length, encoded.length));
    }

    /** @param argument the text of a key, or the name of a file with that text */
    public static VerifierKey ofArgument(String argument) {
        // Java turns a byte-order mark in an argument into U+FFFD, unless the locale has UTF-8.
        String text = argument.replaceFirst("^[\uFEFF\uFFFD]+", "").strip();
        boolean isKey = TEXT.matcher(text).matches() || SignerKey.isIn(text);
        if (!isKey && !exists(argument)) {
            throw new EvidenceException("The verifier key is neither a file nor of the form name+id+key");
        }
        return isKey ? parse(text, "The verifier key") : read(FileNames.path(argument));
    }

    private static boolean exists(String file) {
        try {
            return !file.isEmpty() && Files.exists(FileNames.path(file));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    static VerifierKey read(Path file) {
        return parse(SavedText.read(file), file.toString());
    }

    /** @param source the subject of a failure's message */
    private static VerifierKey parse(String text, String source) {
        if (SignerKey.isIn(text)) {
            throw new EvidenceException(source + " is a private key; use the public one that audit init has printed");
        }
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new EvidenceException(source + " is not a verifier key: expected one line like name+id+key");
        }
        VerifierKey parsed = new VerifierKey(parts.group(1), decode(parts.group(3), source));
        if (!parsed.toString().equals(text)) {
            throw new EvidenceException(source + " is damaged: its id does not match its name and key");
        }
        return parsed;
    }

    /** The last part of the text of a public or private key. */
    static String encode(byte[] key) {
        return SavedText.base64(
                ByteBuffer.allocate(1 + KEY_BYTES).put(TYPE).put(key).array());
    }

    static byte[] decode(String text, String source) {
        return SavedText.fromBase64(text)
                .filter(bytes -> bytes.length == 1 + KEY_BYTES && bytes[0] == TYPE)
                .map(bytes -> Arrays.copyOfRange(bytes, 1, bytes.length))
                .orElseThrow(() -> new EvidenceException(source + " is cut off, or is not a key of " + ALGORITHM));
    }

    String name() {
        return name;
    }

    byte[] id() {
        return Arrays.copyOf(Merkle.sha256(name.getBytes(UTF_8), new byte[] {'\n', TYPE}, key), ID_BYTES);
    }

    /** Name and id, which identify the key in a signature. */
    String label() {
        return name + "+" + HexFormat.of().formatHex(id());
    }

    boolean verifies(String text, byte[] signature) {
        byte[] encoded = ByteBuffer.allocate(X509_HEADER.length + KEY_BYTES)
                .put(X509_HEADER)
                .put(key)
                .array();
        try {
            Signature check = Signature.getInstance(ALGORITHM);
            check.initVerify(KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded)));
            check.update(text.getBytes(UTF_8));
            return check.verify(signature);
        } catch (SignatureException | InvalidKeyException | InvalidKeySpecException e) {
            return false; // the bytes are no point of the curve
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return label() + "+" + encode(key);
    }
}
