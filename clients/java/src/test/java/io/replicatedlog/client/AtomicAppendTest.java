package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.ScriptedNodes.Sent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Appends of several messages, and conditions that name their log. */
class AtomicAppendTest extends AppenderFixture {

    private static final String END = ",\"w\":\"majority\",\"timeoutMs\":3750}";
    private static final AtomicAppend TRANSFER =
            new AtomicAppend().add("a", "-30").add("b", "+30");

    private final LogClient log = new LogClient(new LogWriter(appender, 100, 0), null, null);

    @Test
    void shouldSendEachStreamOnceWithTheConditionsAndTheirLog() {
        CompletableFuture<Appended> appended = log.appendAll(TRANSFER.add("a", "\"é")
                        .expect("a", new Bookmark("old", 7))
                        .expect("c", Bookmark.START))
                .toCompletableFuture();

        Sent sent = nodes.next();
        assertThat(sent.body())
                .isEqualTo("{\"entries\":[{\"stream\":\"a\",\"messages\":[\"-30\",\"\\\"é\"]},"
                        + "{\"stream\":\"b\",\"messages\":[\"+30\"]}],\"expect\":{\"a\":7,\"c\":null}" + END);
        assertThat(sent.request().logId()).isEqualTo("old");
        sent.stored(9);
        assertThat(appended.join().offset()).isEqualTo(9);
    }

    @Test
    void shouldPutTheConditionOfAStreamIntoTheBodyAndThatOfTheLogIntoAHeader() {
        AppendOptions options =
                new AppendOptions().expectedEnd(new Bookmark("old", 7)).key("k");
        log.stream("a").appendAll(List.of("1", "2"), options);
        Sent ofStream = nodes.next();
        ofStream.stored(7);
        log.appendAll(List.of("1", "2"), options);
        Sent ofLog = nodes.next();
        ofLog.stored(9);
        log.stream("a").append("1", options);

        assertThat(ofStream.body())
                .isEqualTo("{\"entries\":[{\"stream\":\"a\",\"messages\":[\"1\",\"2\"]}],\"expect\":{\"a\":7}" + END);
        assertThat(ofStream.request().expectedEnd()).isEmpty();
        assertThat(ofLog.body()).isEqualTo("{\"entries\":[{\"messages\":[\"1\",\"2\"]}]" + END);
        assertThat(ofLog.request().expectedEnd()).hasValue(7);
        assertThat(List.of(ofStream, ofLog, nodes.next())).allSatisfy(sent -> {
            assertThat(sent.request().key()).isEqualTo("k");
            assertThat(sent.request().logId()).isEqualTo("old");
        });
    }

    @Test
    void shouldFailAsAWholeIfItIsTooLarge() {
        CompletableFuture<Appended> appended = log.appendAll(TRANSFER).toCompletableFuture();

        nodes.next().refuse(413, "too-large", "no");

        assertThat(failure(appended)).isInstanceOf(RefusedException.class);
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldNameTheStreamWhoseConditionFailed() {
        CompletableFuture<Appended> appended = log.appendAll(TRANSFER).toCompletableFuture();

        nodes.next().answer(412, "{\"type\":\"end-moved\",\"appended\":\"no\",\"stream\":\"b\",\"end\":41}");

        assertThat(failure(appended))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.stream()).hasValue("b"));
    }

    @Test
    void shouldKeepTheLogOfAConditionInEachAttempt() {
        CompletableFuture<Appended> appended =
                log.appendAll(TRANSFER.expect("a", new Bookmark("old", 7))).toCompletableFuture();

        nodes.next().refuse(503, "read-only", "no");
        Sent again = nodes.awaitNext();
        again.refuse(409, "log-replaced", "no");

        assertThat(again.request().logId()).isEqualTo("old");
        assertThat(failure(appended)).isInstanceOf(LogReplacedException.class);
    }

    @Test
    void shouldRefuseConditionsFromTwoLogs() {
        AtomicAppend mixed = TRANSFER.expect("a", new Bookmark("old", 7)).expect("b", new Bookmark("new", 7));

        assertThat(failure(log.appendAll(mixed).toCompletableFuture())).isInstanceOf(LogReplacedException.class);
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldRejectInvalidAppendsAtOnce() {
        assertThatThrownBy(() -> log.appendAll(new AtomicAppend().addAll("a", List.of())))
                .hasMessageContaining("at least one message");
        assertThatThrownBy(() -> log.appendAll(TRANSFER.add("a", "m".repeat(101))))
                .hasMessageContaining("at most 100 bytes");
        assertThatThrownBy(() -> TRANSFER.add("a\"", "m")).hasMessageContaining("Invalid name");
        assertThatThrownBy(() -> TRANSFER.expect("", Bookmark.START)).hasMessageContaining("Invalid name");
    }
}
