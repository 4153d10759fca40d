package io.replicatedlog.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ErasureEntries;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which entries a window delivers again after a failure, and in which order. {@code 3#2} is the second attempt at offset 3. */
class RedeliveryOrderTest {

    private static final Window.Room ROOM = new Window.Room(false, 0);
    private static final Retry FAILED_ONCE = new Retry(1, 0, "failed");

    private final List<Attempt> begun = new ArrayList<>();
    private Window window = new ParallelWindow(10, 4);
    private long end;

    @Test
    void shouldRepeatAFailedEntryAloneAndThenTheLaterOnesThatAreNotSkipped() {
        window = new OrderedWindow(10);
        add("a", "b", "c", "d");
        assertThat(deliver()).containsExactly("0#1", "1#1", "2#1", "3#1");
        begun.get(2).state = State.SKIPPED;

        fail(begun.get(0));

        assertThat(begun.get(1).state).isEqualTo(State.VOID);
        assertThat(deliver()).containsExactly("0#2");
        assertThat(window.isRunning(begun.get(0))).as("the failed attempt").isFalse();
        leaveWindow();
        assertThat(deliver()).containsExactly("1#1", "3#1");
    }

    @Test
    void shouldRepeatAFailedEntryOnlyOnceTheEarlierOnesAreDone() {
        window = new OrderedWindow(10);
        add("a", "b");
        deliver();

        fail(begun.get(1));

        assertThat(deliver()).isEmpty();
        leaveWindow();
        assertThat(deliver()).containsExactly("1#2");
    }

    @Test
    void shouldRepeatTheRestOfOneStreamAfterRejectedOutput() {
        add("a", "b", "a", "a", "a");
        assertThat(deliverAndAcknowledge()).containsExactly("0#1", "1#1", "2#1", "3#1", "4#1");
        window.open.get(3L).state = State.SKIPPED;

        window.repeat(begun.get(0), FAILED_ONCE);

        assertThat(deliverAndAcknowledge()).containsExactly("0#2", "2#1", "4#1");
    }

    @Test
    void shouldDeliverAQueuedEntryOnceAfterRejectedOutput() {
        add("a", "a");
        deliver();
        acknowledge(begun.get(0));

        window.repeat(begun.get(0), FAILED_ONCE);

        assertThat(deliverAndAcknowledge()).containsExactly("0#2", "1#1");
    }

    @Test
    void shouldHaveRunningAttemptsUntilTheLastOneHasEnded() {
        add("a", "b");
        deliver();

        acknowledge(begun.get(0));
        assertThat(window.hasRunning()).isTrue();
        acknowledge(begun.get(1));
        assertThat(window.hasRunning()).isFalse();
    }

    @Test
    void shouldDeliverAnErasureBetweenTheEntriesOfItsStream() {
        add("a");
        add(ErasureEntries.ofStream(end, "a"));
        add("a", "b");

        assertThat(deliver()).containsExactly("0#1", "3#1");
        acknowledge(begun.get(0));
        assertThat(deliver()).containsExactly("1#1");
        fail(begun.get(2));
        assertThat(deliver()).containsExactly("1#2");
        acknowledge(begun.get(3));
        assertThat(deliver()).containsExactly("2#1");
    }

    /** Otherwise nothing could ever free the memory. */
    @Test
    void shouldDeliverOnlyTheFirstEntryWhileOutputFillsTheMemory() {
        add("a", "b");
        deliver();
        List.copyOf(begun).forEach(this::fail);
        window.deliveredCharacters = 2 * Window.MAX_DELIVERED_CHARACTERS;

        assertThat(window.next(0, new Window.Room(false, 1))).isNull();
        assertThat(deliver()).containsExactly("0#2");
    }

    /** A count that drifts would stop the delivery for good. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountAnEntryOnceAndForgetTheOutputOfItsFailedAttempt(boolean isParallel) {
        window = isParallel ? window : new OrderedWindow(10);
        add("a");
        deliver();
        Attempt attempt = begun.get(0);
        attempt.append("out", "12");
        attempt.append("out", "345");
        window.resize(attempt, attempt::seal);
        assertThat(attempt.output()).extracting(Attempt.Output::message).containsExactly("12", "345");
        assertThat(window.deliveredCharacters).isEqualTo("m12345".length());

        fail(attempt);
        deliver();

        assertThat(window.deliveredCharacters).isEqualTo("m".length());
        assertThat(window.waitingCharacters).isZero();
    }

    private void add(String... streams) {
        for (String stream : streams) {
            add(new FeedEvent.Entry("log", end, 1, 0, stream, "m"));
        }
    }

    private void add(FeedEvent.Entry entry) {
        window.add(new Attempt(entry, entry.offset(), 1, Retry.NONE));
        end++;
    }

    /** Begins all attempts that may begin. */
    private List<String> deliver() {
        List<String> names = new ArrayList<>();
        for (Attempt next = window.next(0, ROOM); next != null; next = window.next(0, ROOM)) {
            names.add(begin(next));
        }
        return names;
    }

    private List<String> deliverAndAcknowledge() {
        List<String> names = new ArrayList<>();
        for (Attempt next = window.next(0, ROOM); next != null; next = window.next(0, ROOM)) {
            names.add(begin(next));
            acknowledge(next);
        }
        return names;
    }

    private String begin(Attempt attempt) {
        window.begin(attempt);
        begun.add(attempt);
        return attempt.offset() + "#" + attempt.attempt();
    }

    private void acknowledge(Attempt attempt) {
        window.end(attempt);
        attempt.state = State.ACKNOWLEDGED;
    }

    private void fail(Attempt attempt) {
        window.end(attempt);
        window.repeat(attempt, FAILED_ONCE);
    }

    private void leaveWindow() {
        acknowledge(window.open.pollFirstEntry().getValue());
    }
}
