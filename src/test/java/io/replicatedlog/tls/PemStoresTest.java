package io.replicatedlog.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.settings.ConfigurationException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** PEM files as OpenSSL writes them, and as people and programs combine and replace them. */
@Tag("slow")
class PemStoresTest {

    private static final char[] PASSWORD = "unused".toCharArray();

    private static final String FUNCTIONS = """
            ec() { openssl ecparam -genkey -name "${1:-prime256v1}"; }
            issue() { openssl req -x509 -key "$2" -subj "/CN=$1" -CA ca.crt -CAkey ca.key; }
            """;

    private static final Map<String, String> FILES = Map.of(
            "TLS_CERTIFICATE_FILE", "tls.crt",
            "TLS_KEY_FILE", "tls.key",
            "TLS_AUTHORITIES_FILE", "ca.crt",
            "TLS_KEY_STORE", "node.p12",
            "TLS_TRUST_STORE", "trust.p12",
            "CONVERTED_STORES", "");

    @TempDir
    private Path folder;

    private PemStores stores;

    @BeforeEach
    void prepare() throws Exception {
        sh("ec >ca.key; openssl req -x509 -key ca.key -subj /CN=ca >ca.crt; ec >tls.key; issue node tls.key >tls.crt");
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);
        for (String name : List.of("node.p12", "trust.p12")) {
            try (OutputStream out = Files.newOutputStream(folder.resolve(name))) {
                empty.store(out, PASSWORD);
            }
        }
        stores = new PemStores(
                name -> Optional.of(folder.resolve(FILES.get(name)).toString()), PASSWORD);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl genrsa -traditional 2048",
                "openssl genrsa 2048",
                "ec secp384r1",
                "ec secp521r1",
                "ec | openssl ec -no_public",
                "ec | openssl pkey",
                "openssl genpkey -algorithm ed25519"
            })
    void shouldReadEachKindOfKey(String key) throws Exception {
        sh(key + " >tls.key; issue node tls.key >tls.crt");

        assertThat(served()).containsExactly("CN=node");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cat own ca.crt >tls.crt",
                "cat ca.crt own own ca.crt >tls.crt",
                "cat tls.key own ca.crt >tls.crt; cp tls.crt tls.key",
                "(printf %s \"$(cat own)\"; cat ca.crt) >tls.crt",
                "cat own ca.crt >tls.crt; sed -i '1s/^/\\xef\\xbb\\xbfBag Attributes\\n/; s/$/ \\r/' tls.crt tls.key",
                "cat own ca.crt | iconv -t UTF-16 >tls.crt"
            })
    void shouldReadAChainAsItComes(String script) throws Exception {
        sh("mv tls.crt own; " + script);

        assertThat(served()).containsExactly("CN=node", "CN=ca");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ec >tls.key                                                      | does not match
            ec secp384r1 >tls.key                                            | does not match
            openssl genrsa -traditional 2048 >tls.key                        | does not match
            openssl pkey -in ca.key -aes128 -passout pass:abcd >tls.key      | is encrypted
            openssl ec -in ca.key -aes128 -passout pass:abcd >tls.key        | is encrypted
            head -n 3 ca.crt >>tls.crt                                       | may be cut off
            : >tls.crt                                                       | has no certificate
            : >ca.crt                                                        | has no certificate
            rm tls.key                                                       | no such file
            """)
    void shouldKeepTheLastCertificateAndNameTheCause(String damage, String cause) throws Exception {
        stores.update();
        sh(damage);

        assertThatThrownBy(stores::update)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(cause);
        assertThat(stored()).containsExactly("CN=node");
        assertThat(store("trust.p12").size()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"old.crt new.crt", "new.crt old.crt"})
    void shouldServeTheIntermediateWhoseKeyHasSigned(String order) throws Exception {
        sh("for n in old new; do ec >$n.key; issue middle $n.key >$n.crt; done");
        sh("openssl req -x509 -key tls.key -subj /CN=node -CA new.crt -CAkey new.key >tls.crt; cat " + order
                + " >>tls.crt");

        assertThat(served()).containsExactly("CN=node", "CN=middle");
    }

    /** Another authority has signed the same intermediate, for a longer time. */
    @Test
    void shouldServeTheFirstOfTwoValidIntermediates() throws Exception {
        sh(
                "ec >m.key; issue middle m.key >m.crt; ec >next.key; openssl req -x509 -key next.key -subj /CN=next >next.crt");
        sh("openssl req -x509 -key m.key -subj /CN=middle -days 999 -CA next.crt -CAkey next.key >cross.crt");
        sh(
                "openssl req -x509 -key tls.key -subj /CN=node -CA m.crt -CAkey m.key >tls.crt; cat m.crt cross.crt next.crt ca.crt >>tls.crt");

        assertThat(served()).containsExactly("CN=node", "CN=middle", "CN=ca");
    }

    /** As Kubernetes updates a Secret: the links of the files stay, and a link to their directory changes. */
    @Test
    void shouldFollowEachSwapOfALinkWhateverTheTimesAre() throws Exception {
        sh("ln -sf ..data/tls.crt ..data/tls.key .");
        for (String name : List.of("a", "b", "c")) {
            sh("n=" + name + "; mkdir $n; ec >$n/tls.key; issue $n $n/tls.key >$n/tls.crt");
            sh("touch -d 2020-01-01 " + name + "/*; ln -sfn " + name + " ..data");

            assertThat(served()).containsExactly("CN=" + name);
        }
    }

    @Test
    void shouldTakeARenewalOnceBothFilesHaveArrived() throws Exception {
        stores.update();
        sh("ec >tls.key");
        assertThatThrownBy(stores::update).hasMessageContaining("does not match");
        sh("issue renewed tls.key >tls.crt; cat tls.crt >>ca.crt");

        assertThat(served()).containsExactly("CN=renewed");
        assertThat(store("trust.p12").size()).isEqualTo(2);
    }

    @Test
    void shouldNotReloadUnchangedFiles() throws Exception {
        stores.update();
        byte[] first = Files.readAllBytes(folder.resolve("node.p12"));
        sh("touch tls.crt tls.key");

        stores.update();

        assertThat(folder.resolve("node.p12")).hasBinaryContent(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shred -n 0 -zx $f",
                "truncate -s 0 $f",
                "truncate -s -20 $f",
                "printf damage | dd of=$f bs=1 seek=300 conv=notrunc",
                "rm $f"
            })
    void shouldRegenerateDamagedStores(String damage) throws Exception {
        stores.update();
        sh("for f in *.p12; do " + damage + "; done");

        assertThat(served()).containsExactly("CN=node");
        assertThat(store("trust.p12").size()).isOne();
    }

    @Test
    void shouldOpenTheStoresAgainOnlyAfterAChangeOfAnyFile() throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of("TLS_KEY_STORE_PASSWORD", new String(PASSWORD)));
        FILES.forEach((name, file) -> settings.put(name, folder.resolve(file).toString()));
        TlsStores watched = new TlsStores(name -> Optional.ofNullable(settings.get(name)));
        watched.certificateEnds(); // fills the stores
        assertThat(watched.certificateEnds()).isSameAs(watched.certificateEnds());

        for (String change : List.of("cat tls.crt >>ca.crt", "echo >>tls.key", ": >node.p12", ": >trust.p12")) {
            watched.certificateEnds(); // sees what the last conversion has written
            TlsStores.Ends before = watched.certificateEnds();
            sh(change);
            assertThat(watched.certificateEnds()).as(change).isEqualTo(before).isNotSameAs(before);
        }
        watched.certificateEnds();
        sh("issue renewed tls.key >tls.crt");
        assertThat(watched.certificateEnds().hosts()).containsExactly("renewed");

        sh("ec >tls.key");
        assertThatThrownBy(watched::certificateEnds).hasMessageContaining("does not match");
        assertThatThrownBy(watched::certificateEnds).hasMessageContaining("does not match");
    }

    private List<String> served() throws Exception {
        stores.update();
        return stored();
    }

    private List<String> stored() throws Exception {
        KeyStore store = store("node.p12");
        return Stream.of(store.getCertificateChain(store.aliases().nextElement()))
                .map(one -> ((X509Certificate) one).getSubjectX500Principal().getName())
                .toList();
    }

    private KeyStore store(String name) throws Exception {
        return KeyStore.getInstance(folder.resolve(name).toFile(), PASSWORD);
    }

    private void sh(String script) throws Exception {
        Process shell = new ProcessBuilder("bash", "-ec", FUNCTIONS + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> output = shell.inputReader().lines().toList();
        assertThat(shell.waitFor()).as("%s", output).isZero();
    }
}
