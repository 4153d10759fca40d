package io.replicatedlog.dns;

import static io.replicatedlog.dns.HostAddresses.FIRST_WAIT_MS;
import static io.replicatedlog.dns.HostAddresses.HANG_MS;
import static io.replicatedlog.dns.HostAddresses.LOOKUPS_TO_RECOVER;
import static io.replicatedlog.dns.SampleResolver.addresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.time.ManualTime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HostAddressesTest {

    private static final String OLD = "127.0.0.2";
    private static final String NEW = "127.0.0.3";

    private final SampleResolver dns = new SampleResolver();
    private final ManualTime time = new ManualTime();

    /** A lookup hangs until the test runs it. */
    private final Queue<Runnable> lookups = new ArrayDeque<>();

    private final HostAddresses host = new HostAddresses("n1", dns, lookups::add, time);

    @AutoClose
    private final LogLines log = new LogLines(HostAddresses.class);

    @Test
    void shouldKeepTheAddressAndLogOnceWhileLookupsFail() throws UnknownHostException {
        resolveTo(OLD);

        dns.fails();
        lookUp(100);

        assertThat(host.get()).isEqualTo(addresses(OLD));
        assertThat(log.all())
                .singleElement()
                .asString()
                .contains("DNS lookup of n1 fails (no name server); this node keeps using " + OLD);

        dns.returns(OLD);
        lookUp(100);

        assertThat(log.all()).hasSize(2).last().asString().contains("DNS lookup of n1 works again");
    }

    @Test
    void shouldKeepTheAddressAndStartNoOtherLookupWhileOneHangs() throws UnknownHostException {
        resolveTo(OLD);

        host.refresh();
        time.advance(HANG_MS - 1);
        host.refresh();
        assertThat(log.all()).isEmpty();
        time.advance(1);
        host.refresh();
        host.refresh();

        assertThat(host.get()).isEqualTo(addresses(OLD));
        assertThat(lookups).hasSize(1);
        assertThat(log.all()).singleElement().asString().contains("DNS lookup of n1 hangs", "keeps using " + OLD);
    }

    @Test
    void shouldUseTheResultOfSlowLookupsWithoutEndingTheOutage() throws UnknownHostException {
        resolveTo(OLD);

        dns.returns(NEW);
        for (int i = 0; i < 10; i++) {
            host.refresh();
            time.advance(5_000);
            lookups.remove().run();
        }

        assertThat(host.get()).isEqualTo(addresses(NEW));
        assertThat(log.all()).filteredOn(line -> line.contains("DNS lookup")).hasSize(1);
    }

    @Test
    void shouldLogOnceIfOnlySomeLookupsFail() {
        for (int i = 0; i < 10; i++) {
            dns.returns(OLD);
            lookUp(LOOKUPS_TO_RECOVER - 1);
            dns.fails();
            lookUp(1);
        }

        assertThat(log.all()).hasSize(1);
    }

    @Test
    void shouldUseAChangedAddressAtOnce() throws UnknownHostException {
        resolveTo(OLD);
        dns.evicted.clear();

        resolveTo(NEW);

        assertThat(host.get()).isEqualTo(addresses(NEW));
        assertThat(dns.evicted).containsExactly("n1");
        assertThat(log.all()).singleElement().asString().contains("is now " + NEW + ", was " + OLD);
    }

    @Test
    void shouldSayThatANameWasNeverResolved() {
        lookUp(3);

        assertThatThrownBy(host::get).isInstanceOf(UnknownHostException.class);
        assertThat(log.all()).singleElement().asString().contains("DNS lookup of n1 fails", "has no address for it");
    }

    @Test
    void shouldWaitForTheFirstLookup() throws InterruptedException, ExecutionException {
        dns.returns(OLD);
        host.refresh();
        FutureTask<List<InetAddress>> call = new FutureTask<>(host::get);
        Thread caller = new Thread(call);
        caller.start();
        await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);

        lookups.remove().run();

        assertThat(call.get()).isEqualTo(addresses(OLD));
    }

    @Test
    void shouldNotWaitForAFirstLookupThatHangs() {
        host.refresh();
        time.advance(FIRST_WAIT_MS);

        assertThatThrownBy(host::get).isInstanceOf(UnknownHostException.class);
    }

    @Test
    void shouldKeepASkippedAddressLast() throws UnknownHostException {
        resolveTo(OLD, NEW);

        host.skip(addresses(OLD).get(0));
        host.skip(addresses(OLD).get(0)); // a concurrent call has failed too
        lookUp(1);

        assertThat(host.get()).isEqualTo(addresses(NEW, OLD));
    }

    private void resolveTo(String... literals) {
        dns.returns(literals);
        lookUp(1);
    }

    private void lookUp(int times) {
        for (int i = 0; i < times; i++) {
            host.refresh();
            lookups.remove().run();
        }
    }
}
