package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as Windows tools save them: with a byte-order mark and CRLF. */
class CredentialsTest {

    private static byte[] saved(String text, String charset) {
        return ("\uFEFF" + text + "\r\n").getBytes(Charset.forName(charset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadAToken(String charset) {
        assertThat(Credentials.token(saved("abc", charset))).isEqualTo("abc");
    }

    /** The JDK skips a certificate that follows a mark, so this file would count as empty. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadTheFirstCertificate(String charset) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        byte[] certificate = ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
        String pem = "-----BEGIN CERTIFICATE-----\r\n" + Base64.getMimeEncoder().encodeToString(certificate)
                + "\r\n-----END CERTIFICATE-----";

        assertThat(Credentials.trusting(saved(pem, charset), Path.of("ca.pem")).getProtocol())
                .isEqualTo("TLS");
    }
}
