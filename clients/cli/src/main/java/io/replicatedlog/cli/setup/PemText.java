package io.replicatedlog.cli.setup;

import io.replicatedlog.syntax.Pem;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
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
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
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

    static PrivateKey readKey(Path file) throws IOException {
        return read(
                file, block -> KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(block.bytes())));
    }

    static X509CertificateHolder readCertificate(Path file) throws IOException {
        return read(file, block -> new JcaX509CertificateHolder(block.certificate()));
    }

    private interface Content<T> {
        T of(Pem.Block block) throws GeneralSecurityException;
    }

    /** Reads the first block. */
    private static <T> T read(Path file, Content<T> content) throws IOException {
        if (Files.notExists(file)) {
            throw new IOException(file + " does not exist; name the directory that init has made");
        }
        Pem pem = new Pem(TextEncoding.decodeLeniently(Files.readAllBytes(file)));
        try {
            return content.of(pem.blocks().stream().findFirst().orElseThrow(GeneralSecurityException::new));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " is damaged, or init has not made it", e);
        }
    }
}
