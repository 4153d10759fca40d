package io.replicatedlog.connector;

import static io.replicatedlog.connector.OutgoingChannel.MAX_UNDER_WAY;
import static io.replicatedlog.connector.ScriptedLog.JSON;
import static io.replicatedlog.connector.ScriptedLog.attributes;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Appended;
import io.replicatedlog.connector.ScriptedLog.Append;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.reactivestreams.Subscription;

public class OutgoingChannelTest {

    public record Order(String id, long cents) {}

    public static final class Loop {
        public Loop getSelf() {
            return this;
        }
    }

    private static final Appended STORED = new Appended(0, 2, 2);

    private final ScriptedLog log = new ScriptedLog();
    private final LogLines lines = new LogLines(LogConnector.class);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Source source = new Source();

    /** For each answer "ack", or the reason of the nack. */
    private final List<Object> answers = new ArrayList<>();

    private OutgoingChannel channel;

    @AfterEach
    void restoreLogger() {
        lines.close();
    }

    @ParameterizedTest
    @CsvSource({"'', audit", "stream=trail, trail"})
    void shouldAppendTextAsItIsAndObjectsAsJson(String settings, String stream) {
        start(settings);

        send("not \"JSON\"");
        send(new Order("17", 1200));

        assertThat(log.appends).extracting(Append::stream).containsOnly(stream);
        assertThat(log.appends)
                .extracting(Append::message)
                .containsExactly("not \"JSON\"", "{\"cents\":1200,\"id\":\"17\"}");
    }

    @Test
    void shouldRequestNothingBeforeTheStartAndCancelAtTheStop() {
        subscribe("");
        runTasks();
        assertThat(source.demand).isZero();

        channel.start();
        runTasks();
        assertThat(source.demand).isOne();

        channel.stop(false, Duration.ZERO);
        assertThat(source.demand).isOne();
        assertThat(source.isCancelled).isTrue();
    }

    @Test
    void shouldAnswerEachMessageWithTheAnswerOfTheLog() {
        start("");
        send("stored");
        send("refused");
        Exception refusal = new IllegalStateException("read-only");
        assertThat(answers).isEmpty();

        log.appends.get(0).answer().complete(STORED);
        log.appends.get(1).answer().completeExceptionally(refusal);

        assertThat(answers).containsExactly("ack", refusal);
        assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("Channel audit", "read-only");
    }

    @Test
    void shouldNackWhatCannotBeSentAndContinue() {
        start("");

        send("too large");
        send(new Loop());
        send(null);
        send("next");

        assertThat(answers).hasSize(3).hasOnlyElementsOfType(Throwable.class);
        assertThat(log.appends).extracting(Append::message).containsExactly("next");
    }

    @Test
    void shouldPauseAtItsLimitUntilAnAnswerArrives() {
        start("");
        for (int i = 0; i < MAX_UNDER_WAY; i++) {
            send("message " + i);
        }
        assertThat(source.demand).isZero();

        log.appends.get(0).answer().complete(STORED);
        log.appends.get(1).answer().complete(STORED);
        assertThat(source.demand)
                .as("a callback of the client does not request")
                .isZero();
        runTasks();

        assertThat(source.demand).isOne();
    }

    @Test
    void shouldPauseWhileTheClientIsFull() {
        start("");
        log.ready = new CompletableFuture<>();
        send("large");
        assertThat(source.demand).isZero();

        log.ready.complete(null);
        runTasks();

        assertThat(source.demand).isOne();
    }

    @Test
    void shouldAnswerEachMessageAtAStopAndLogTheirNumber() {
        start("");
        send("first");
        send("second");

        channel.stop(false, Duration.ZERO);
        log.appends.get(0).answer().complete(STORED);

        assertThat(answers).hasSize(2).hasOnlyElementsOfType(Throwable.class);
        assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("2 messages got a nack");
    }

    @Test
    void shouldReportAFailedSource() {
        start("");

        channel.onError(new IllegalStateException());

        assertThat(lines.at(Level.SEVERE)).singleElement().asString().contains("Channel audit");
    }

    @Test
    void shouldCancelASecondSubscription() {
        start("");
        Source second = new Source();

        channel.onSubscribe(second);

        assertThat(second.isCancelled).isTrue();
        assertThat(source.isCancelled).isFalse();
    }

    private void subscribe(String settings) {
        channel = new OutgoingChannel(attributes("outgoing", "audit", settings), log, JSON, tasks::add);
        channel.onSubscribe(source);
    }

    private void start(String settings) {
        subscribe(settings);
        channel.start();
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void send(Object payload) {
        assertThat(source.demand).isOne();
        source.demand--;
        channel.onNext(Message.of(
                payload,
                () -> {
                    answers.add("ack");
                    return completedStage(null);
                },
                reason -> {
                    answers.add(reason);
                    return completedStage(null);
                }));
    }

    private static final class Source implements Subscription {
        long demand;
        boolean isCancelled;

        @Override
        public void request(long messages) {
            demand += messages;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }
    }
}
