package io.replicatedlog.dns;

import static io.replicatedlog.dns.SampleResolver.addresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.time.ManualTime;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Uses only the name {@code localhost}, so that no lookup leaves the machine. */
@Isolated("it replaces the resolver of the JVM")
class JdkResolverTest {

    private static final String HOST = "localhost";

    private final SampleResolver dns = new SampleResolver();
    private final MemberAddresses members = new MemberAddresses(Runnable::run, new ManualTime());

    private JdkResolver jdk;
    private List<InetAddress> ofSystem;

    @BeforeEach
    void install() throws ReflectiveOperationException, UnknownHostException {
        ofSystem = List.of(InetAddress.getAllByName(HOST));
        jdk = new JdkResolver();
        jdk.install(members::of);
    }

    @AfterEach
    void uninstall() {
        jdk.uninstall();
        jdk.evict(HOST);
    }

    @Test
    void shouldGiveEveryCallerTheKeptAddressesOfAMember() throws UnknownHostException {
        keep("127.0.0.3", "127.0.0.2");

        assertThat(resolved()).isEqualTo(addresses("127.0.0.3", "127.0.0.2"));
        assertThat(jdk.lookUp(HOST)).containsAll(ofSystem);
    }

    @Test
    void shouldLeaveOtherNamesToTheSystem() throws UnknownHostException {
        assertThat(resolved()).isEqualTo(ofSystem);
    }

    @Test
    void shouldRestoreTheResolverOfTheSystem() throws UnknownHostException {
        keep("127.0.0.3");

        jdk.uninstall();

        assertThat(resolved()).isEqualTo(ofSystem);
    }

    private void keep(String... literals) {
        dns.returns(literals);
        members.refresh(List.of(URI.create("http://" + HOST)), dns);
    }

    private List<InetAddress> resolved() throws UnknownHostException {
        jdk.evict(HOST);
        return List.of(InetAddress.getAllByName(HOST));
    }
}
