package io.replicatedlog.dns;

import static io.replicatedlog.dns.SampleResolver.addresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberAddressesTest {

    private static final URI MEMBER = URI.create("https://N1:8443");

    private final SampleResolver dns = new SampleResolver();
    private final MemberAddresses members = new MemberAddresses(Runnable::run, new ManualTime());
    private final List<CompletableFuture<String>> calls = new ArrayList<>();

    @BeforeEach
    void resolve() {
        dns.returns("127.0.0.2", "127.0.0.3", "127.0.0.4");
        members.refresh(List.of(MEMBER), dns);
    }

    @Test
    void shouldLookUpEachNameOnceAndForgetFormerMembers() {
        dns.lookedUp.clear();

        members.refresh(
                List.of(
                        URI.create("http://n2:1"),
                        URI.create("http://n2:2"),
                        URI.create("http://127.0.0.1:3"),
                        URI.create("http://[::1]:4")),
                dns);

        assertThat(dns.lookedUp).containsExactly("n2");
        assertThat(members.of("N2")).isPresent();
        assertThat(members.of("n1")).isEmpty();
    }

    @Test
    void shouldTryTheNextAddressUntilOneConnects() {
        CompletableFuture<String> result = call();

        calls.get(0).completeExceptionally(new CompletionException(new ConnectException()));
        calls.get(1).completeExceptionally(new HttpConnectTimeoutException("timed out"));
        calls.get(2).complete("stored");

        assertThat(result).isCompletedWithValue("stored");
        assertThat(members.of("n1").orElseThrow().known()).isEqualTo(addresses("127.0.0.4", "127.0.0.2", "127.0.0.3"));
    }

    @Test
    void shouldTryEachAddressOnlyOnce() {
        CompletableFuture<String> result = call();

        for (int i = 0; i < 3; i++) {
            calls.get(i).completeExceptionally(new ConnectException());
        }

        assertThat(calls).hasSize(3);
        assertThatThrownBy(() -> result.getNow("")).hasCauseInstanceOf(ConnectException.class);
    }

    @Test
    void shouldNotRepeatACallThatMayHaveArrived() {
        CompletableFuture<String> result = call();

        calls.get(0).completeExceptionally(new IOException("connection reset"));

        assertThat(calls).hasSize(1);
        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void shouldCancelTheCallInFlight() {
        CompletableFuture<String> result = call();
        calls.get(0).completeExceptionally(new ConnectException());

        result.cancel(true);

        assertThat(calls).hasSize(2);
        assertThat(calls.get(1)).isCancelled();
    }

    private CompletableFuture<String> call() {
        return members.callAny(MEMBER, () -> {
            CompletableFuture<String> call = new CompletableFuture<>();
            calls.add(call);
            return call;
        });
    }
}
