package io.replicatedlog.syntax;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The blocks of a PEM text. Text between blocks is ignored, and no message contains a key. Java's own decoder is a preview, and
 * Bouncy Castle would add 9 MB to the server and to every service that uses the PostgreSQL library.
 */
public record Pem(String text) {

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ");

    /** Tags of DER. */
    private static final int SEQUENCE = 0x30;

    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 1, 0};
    private static final int LONG_LENGTH = 0x80;

    /** @param label such as {@code PUBLIC KEY} */
    public record Block(String label, String base64) {

        public byte[] bytes() throws GeneralSecurityException {
            try {
                return Base64.getMimeDecoder().decode(base64);
            } catch (IllegalArgumentException e) {
                throw new GeneralSecurityException("the block " + label + " is not Base64", e);
            }
        }

        public X509Certificate certificate() throws GeneralSecurityException {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes()));
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /** All complete blocks, in their order. */
    public List<Block> blocks() {
        return BLOCK.matcher(text)
                .results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .toList();
    }

    /** At least one certificate, without repetitions. */
    public List<X509Certificate> certificates() throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        for (Block block : blocks("CERTIFICATE")) {
            found.add(block.certificate());
        }
        if (found.isEmpty()) {
            throw new CertificateException("the file has no certificate");
        }
        return found.stream().distinct().toList();
    }

    /** The private key, in PKCS#8, PKCS#1 or SEC1; empty if it belongs to another public key. */
    public Optional<PrivateKey> keyOf(PublicKey wanted) throws GeneralSecurityException {
        Block block = blocks("(RSA |EC )?PRIVATE KEY").stream()
                .findFirst()
                .orElseThrow(() -> new KeyException("the file has no private key"));
        byte[] encoded = block.label().equals("PRIVATE KEY") ? block.bytes() : toPkcs8(block.bytes(), wanted);
        try {
            PrivateKey key =
                    KeyFactory.getInstance(wanted.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            return Optional.ofNullable(arePair(key, wanted) ? key : null);
        } catch (GeneralSecurityException ofAnotherAlgorithm) {
            return Optional.empty();
        }
    }

    private static boolean arePair(PrivateKey key, PublicKey wanted) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (wanted.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> wanted.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(wanted.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(wanted);
        signature.update(wanted.getEncoded());
        return signature.verify(signed);
    }

    private List<Block> blocks(String label) throws GeneralSecurityException {
        if (text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw new KeyException("the key is encrypted; decrypt it with openssl pkey");
        }
        List<Block> all = blocks();
        if (all.size() != BEGIN.matcher(text).results().count()) {
            throw new GeneralSecurityException("a block has no END line; the file may be cut off");
        }
        return all.stream().filter(block -> block.label().matches(label)).toList();
    }

    /**
     * Java reads only PKCS#8, which is a key of the older formats after the name of its algorithm. The public key begins with that
     * name, including the curve.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = 2 + ((info[1] & LONG_LENGTH) == 0 ? 0 : info[1] & (LONG_LENGTH - 1));
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + Byte.toUnsignedInt(info[start + 1]));
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        byte[] digits = BigInteger.valueOf(length).toByteArray();
        int sign = digits.length > 1 && digits[0] == 0 ? 1 : 0;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH | (digits.length - sign));
        }
        out.write(digits, sign, digits.length - sign);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    @Override
    public String toString() {
        return "not shown";
    }
}
