package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.regex.Matcher;

/** The auditor's private key. Its file has the text that Go's package {@code note} reads: {@code PRIVATE+KEY+name+id+key}. */
public final class SignerKey {

    private static final String PREFIX = "PRIVATE+KEY+";

    /** Without a line end, this text is no note. */
    private static final String PROBE = "probe";

    private final VerifierKey verifier;
    private final byte[] seed;

    private SignerKey(VerifierKey verifier, byte[] seed) {
        this.verifier = verifier;
        this.seed = seed;
    }

    /** Returns whether a text has a private key, and so must not be printed. */
    public static boolean isIn(String text) {
        return text.contains(PREFIX);
    }

    static SignerKey generate(String name) {
        try {
            KeyPair pair = KeyPairGenerator.getInstance(VerifierKey.ALGORITHM).generateKeyPair();
            byte[] seed = ((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow();
            return new SignerKey(VerifierKey.of(name, pair.getPublic()), seed);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @throws EvidenceException unless the file has the private half of this verifier key, for its owner alone */
    static SignerKey read(Path file, VerifierKey verifier) throws IOException {
        String text = SavedText.read(file);
        Matcher parts = VerifierKey.TEXT.matcher(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : "");
        if (!parts.matches()) {
            throw new EvidenceException(file + " is not a private key of audit init");
        }
        if (PosixFiles.isPosix(file)
                && Files.isRegularFile(file)
                && !PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                        .endsWith("------")) {
            throw new EvidenceException("Other users have access to the private key; run chmod 600 " + file);
        }
        SignerKey key = new SignerKey(verifier, VerifierKey.decode(parts.group(3), file.toString()));
        if (!verifier.verifies(PROBE, key.sign(PROBE))) {
            throw new EvidenceException(file + " is not the key of this evidence, which needs " + verifier.label());
        }
        return key;
    }

    /** Creates a durable file that only its owner can read, or no file. */
    void save(Path file) throws IOException {

        String text = PREFIX + verifier.label() + "+" + VerifierKey.encode(seed) + "\n";
        Files.createFile(file, PosixFiles.ownerOnly(file));
        try {
            FileSteps steps = new FileSteps();
            steps.write(file, text.getBytes(UTF_8));
            steps.force(file);
            steps.force(file.toAbsolutePath().getParent());
        } catch (IOException e) {
            Files.delete(file);
            throw FileSteps.named(file, e);
        }
    }

    VerifierKey verifier() {
        return verifier;
    }

    byte[] sign(String text) {
        try {
            Signature signature = Signature.getInstance(VerifierKey.ALGORITHM);
            signature.initSign(KeyFactory.getInstance(VerifierKey.ALGORITHM)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
            signature.update(text.getBytes(UTF_8));
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
