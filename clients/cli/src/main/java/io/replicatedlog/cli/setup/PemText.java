package io.replicatedlog.cli.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Objects;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

/** Makes keys, and reads and writes keys and certificates as PEM. All keys are on the curve P-256. */
final class PemText {

    private PemText() {}

    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** @param object a certificate or a key */
    static String of(Object object) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(object instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : object);
        }
        return text.toString();
    }

    static PrivateKey readKey(Path file) throws IOException, GeneralSecurityException {
        return KeyFactory.getInstance("EC")
                .generatePrivate(
                        new PKCS8EncodedKeySpec(read(file, PrivateKeyInfo.class).getEncoded()));
    }

    static <T> T read(Path file, Class<T> type) throws IOException {
        if (Files.notExists(file)) {
            throw new IOException(file + " does not exist; name the directory that init has made");
        }
        String text = Files.readString(file, ISO_8859_1);
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            return type.cast(Objects.requireNonNull(parser.readObject()));
        } catch (IOException | RuntimeException e) {
            throw new IOException(file + " is damaged, or init has not made it", e);
        }
    }
}
