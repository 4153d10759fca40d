package io.replicatedlog.cli.setup;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** The certificate authority of the nodes. */
final class Authority {

    private static final String CERTIFICATE = "ca.pem";
    private static final String KEY = "ca.key";

    private static final Duration LIFETIME = Duration.ofDays(3650);

    /** Apple's clients refuse a certificate that is valid for more than 825 days. */
    private static final Duration NODE_LIFETIME = Duration.ofDays(730);

    /** A certificate begins so much earlier, for machines whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    /** A host name may be longer than a common name, so only the alternative names have it. */
    private static final X500Name NODE = new X500Name("CN=Replicated Log node");

    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509CertificateHolder certificate;
    private final PrivateKey key;

    private Authority(X509CertificateHolder certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** The name is unique, so that a client can trust several such authorities. */
    static Authority create() throws IOException, GeneralSecurityException {
        KeyPair keys = PemText.newKeys();
        X500Name name = new X500Name("CN=Replicated Log authority " + UUID.randomUUID());
        X509v3CertificateBuilder draft = draft(
                        name, name, info(keys.getPublic()), Instant.now().plus(LIFETIME))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new Authority(sign(draft, keys.getPrivate()), keys.getPrivate());
    }

    static Authority read(Path directory) throws IOException {
        return new Authority(
                PemText.readCertificate(directory.resolve(CERTIFICATE)), PemText.readKey(directory.resolve(KEY)));
    }

    Map<String, String> files() throws IOException {
        return Map.of(CERTIFICATE, certificate(), KEY, PemText.of(key));
    }

    String certificate() throws IOException {
        return PemText.of(certificate);
    }

    /** @param hosts host names and IP addresses */
    String issue(PublicKey nodeKey, Collection<String> hosts) throws IOException, GeneralSecurityException {
        return issue(info(nodeKey), hosts.stream().map(Authority::name));
    }

    /** A certificate with the key and the names of an earlier one, and more hosts. */
    String renew(Path earlier, List<String> hosts) throws IOException, GeneralSecurityException {
        X509CertificateHolder old = PemText.readCertificate(earlier);
        if (!old.getIssuer().equals(certificate.getSubject())) {
            throw new IOException(earlier + " is of another authority; nothing was changed");
        }
        GeneralNames names = GeneralNames.fromExtensions(old.getExtensions(), Extension.subjectAlternativeName);
        return issue(
                old.getSubjectPublicKeyInfo(),
                Stream.concat(Stream.of(names.getNames()), hosts.stream().map(Authority::name)));
    }

    private String issue(SubjectPublicKeyInfo nodeKey, Stream<GeneralName> names)
            throws IOException, GeneralSecurityException {
        Instant last = certificate.getNotAfter().toInstant();
        if (last.isBefore(Instant.now())) {
            throw new IOException("The authority expired at " + last + "; make a new one with init --nodes");
        }
        Instant end = Instant.now().plus(NODE_LIFETIME);
        X509v3CertificateBuilder draft = draft(certificate.getSubject(), NODE, nodeKey, end.isAfter(last) ? last : end)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getSubjectPublicKeyInfo()))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(names.distinct().toArray(GeneralName[]::new)));
        return PemText.of(sign(draft, key));
    }

    private static GeneralName name(String host) {
        return new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static SubjectPublicKeyInfo info(PublicKey publicKey) {
        return SubjectPublicKeyInfo.getInstance(publicKey.getEncoded());
    }

    private static X509v3CertificateBuilder draft(
            X500Name issuer, X500Name subject, SubjectPublicKeyInfo subjectKey, Instant end)
            throws IOException, GeneralSecurityException {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        Date start = Date.from(Instant.now().minus(CLOCK_SKEW));
        return new X509v3CertificateBuilder(issuer, serial, start, Date.from(end), Locale.ENGLISH, subject, subjectKey)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
    }

    private static X509CertificateHolder sign(X509v3CertificateBuilder draft, PrivateKey signer)
            throws GeneralSecurityException {
        try {
            return draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
