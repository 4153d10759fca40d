package io.replicatedlog.api.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class AppendForwarderTest {

    private final Semaphore permits = new Semaphore(0);

    @Test
    void shouldReleaseThePermitOnceTheRequestHasEnded() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> held = AppendForwarder.holding(permits::release, () -> answer);
        assertThat(permits.availablePermits()).isZero();

        answer.complete("accepted");

        assertThat(held).isCompletedWithValue("accepted");
        assertThat(permits.availablePermits()).isEqualTo(1);
    }

    @Test
    void shouldReleaseThePermitIfNoThreadIsAvailable() {
        assertThatThrownBy(() -> AppendForwarder.holding(permits::release, () -> {
                    throw new OutOfMemoryError("unable to create native thread");
                }))
                .isInstanceOf(OutOfMemoryError.class);

        assertThat(permits.availablePermits()).isEqualTo(1);
    }
}
