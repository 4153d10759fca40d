package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.threads.FullHeap;
import io.replicatedlog.client.internal.threads.Time;
import java.lang.reflect.Field;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A thread that lacks memory can drop any step of a request. No append may then hang, or be stored twice. */
class DroppedStepsTest extends AppenderFixture {

    @Test
    void shouldResendThePendingRequestAsARetryAfterAFullHeap() throws ReflectiveOperationException {
        CompletableFuture<Appended> a = append("a");
        Sent dropped = nodes.next();

        fillHeap();
        CompletableFuture<Appended> b = append("b");

        Sent again = nodes.next();
        assertThat(dropped.reply()).isCancelled();
        assertThat(again.request().key()).isEqualTo(dropped.request().key());
        assertThat(again.request().isRepeated()).isTrue();
        assertThat(again.body()).isEqualTo(dropped.body());
        assertThat(List.of(a, b)).noneMatch(CompletableFuture::isDone);
        again.stored(0);
        nodes.next().stored(1);
        assertThat(List.of(a, b))
                .extracting(stage -> stage.getNow(null).offset())
                .containsExactly(0L, 1L);
    }

    @Test
    void shouldResendNothingAfterAFullHeapIfNoRequestIsPending() throws ReflectiveOperationException {
        fillHeap();

        append("a");

        assertThat(nodes.next().request().isRepeated()).isFalse();
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldGiveUpARequestWhoseTimeoutIsDroppedAndIgnoreItsLateResponse() {
        Nodes forgetful = new Nodes(
                List.of("http://n0"),
                nodes,
                new Route(1, new SplittableRandom(1)),
                droppingTasksUpTo(TIMEOUT_MS),
                false,
                ScriptedNodes.ANSWER_TIMEOUT_MS);
        appender = new Appender(forgetful, () -> "key", LIMITS, nodes.completions());
        CompletableFuture<Appended> lost = append("a");
        Sent late = nodes.next();

        nodes.advance(TIMEOUT_MS + ScriptedNodes.ANSWER_TIMEOUT_MS);
        assertThat(failure(lost)).isInstanceOf(OutcomeUnknownException.class);

        CompletableFuture<Appended> next = append("b");
        late.stored(0);
        nodes.next().stored(1);
        assertThat(next.getNow(null)).extracting(Appended::offset).isEqualTo(1L);
    }

    /** Has the effect of a lack of memory, which would disturb the other tests in this JVM. */
    private void fillHeap() throws ReflectiveOperationException {
        Field heap = Appender.class.getDeclaredField("heap");
        heap.setAccessible(true);
        ((FullHeap) heap.get(appender)).markFull();
    }

    private Time droppingTasksUpTo(long limitMs) {
        return new Time() {
            @Override
            public long nowMs() {
                return nodes.nowMs();
            }

            @Override
            public Runnable after(long delayMs, Runnable task) {
                return delayMs <= limitMs ? () -> {} : nodes.nodes().time().after(delayMs, task);
            }
        };
    }
}
