package io.replicatedlog.connector;

import static io.replicatedlog.connector.ScriptedLog.JSON;
import static io.replicatedlog.connector.ScriptedLog.attributes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.consumer.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

public class IncomingChannelTest {

    public record Order(String id, long cents) {}

    private static final String ORDERS = ",payload=" + Order.class.getName();

    private final ScriptedLog log = new ScriptedLog();
    private final LogLines lines = new LogLines(LogConnector.class);
    private final List<Message<Object>> messages = new ArrayList<>();
    private final List<Object> ends = new ArrayList<>();

    private IncomingChannel running;

    @AfterEach
    void restoreLogger() {
        lines.close();
    }

    @ParameterizedTest
    @CsvSource({"'', billing reads orders", "',stream=order-*', billing reads order-*"})
    void shouldReadTheStreamOfItsNameUnlessAnotherIsSet(String settings, String assignment) {
        started(settings);

        assertThat(log.consumer.assignment).isEqualTo(assignment);
    }

    @Test
    void shouldKeepTheDemandFromBeforeTheStart() {
        IncomingChannel channel = channel("");
        channel.request(2);
        channel.request(3);

        channel.start(log);
        channel.request(1);

        assertThat(log.consumer.demand).isEqualTo(6);
    }

    @Test
    void shouldKeepAnUnlimitedDemand() {
        IncomingChannel channel = channel("");
        channel.request(Long.MAX_VALUE);
        channel.request(Long.MAX_VALUE);

        channel.start(log);

        assertThat(log.consumer.demand).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldDecodeEachKindOfPayload() {
        String json = "{\"id\":\"17\",\"cents\":1200,\"unknown\":true}";
        for (String settings : List.of("", ",payload=text", ORDERS, ",payload=entry")) {
            started(settings);
            log.consumer.deliver(json);
        }

        assertThat(messages)
                .extracting(Message::getPayload)
                .containsExactly(
                        json, json, new Order("17", 1200), messages.get(3).unwrap(Delivery.class));
    }

    @Test
    void shouldUnwrapTheEntry() {
        started("");
        log.consumer.deliver("placed");

        assertThat(messages.get(0).unwrap(Delivery.class))
                .extracting(Delivery::stream, Delivery::offset)
                .containsExactly("order-1", 7L);
        assertThatIllegalArgumentException().isThrownBy(() -> messages.get(0).unwrap(String.class));
    }

    @Test
    void shouldSettleAnEntryOnlyWithItsOwnAckOrNack() {
        started("");
        CompletableFuture<?> first = log.consumer.deliver("first");
        CompletableFuture<?> second = log.consumer.deliver("second");
        Exception reason = new IllegalStateException();

        assertThat(messages.get(1).withPayload("processed").ack()).isCompleted();
        assertThat(second).isCompleted();
        assertThat(first).isNotDone();

        assertThat(messages.get(0).withPayload("processed").nack(reason)).isCompleted();
        messages.get(0).ack();
        assertThatThrownBy(first::join).cause().isSameAs(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "placed",
                "null",
                "[1]",
                "{\"cents\":\"many\"}",
                "{\"amount\":1900}",
                "{\"cents\":19.99}",
                "{\"id\":"
            })
    void shouldFailAnEntryThatCannotBeDecodedAndKeepTheDemand(String message) {
        started(ORDERS);

        assertThat(log.consumer.deliver(message)).isCompletedExceptionally();

        assertThat(messages).isEmpty();
        assertThat(log.consumer.demand).isOne();
        assertThat(log.consumer.isActive()).isTrue();
    }

    @Test
    void shouldReportACancellationAndReleaseTheNameWithoutAcknowledging() {
        IncomingChannel channel = started("");
        CompletableFuture<?> outcome = log.consumer.deliver("placed");

        channel.cancel();
        channel.cancel();

        assertThat(lines.at(Level.SEVERE)).singleElement().asString().contains("Consumer billing", "channel orders");
        assertThat(log.consumer.isActive()).isFalse();
        assertThat(outcome).isNotDone();
        assertThat(ends).isEmpty();
    }

    @Test
    void shouldTreatASubscriberThatThrowsAsCancelled() {
        started("");

        assertThat(log.consumer.deliver("breaks the subscriber")).isCompletedExceptionally();

        assertThat(lines.at(Level.SEVERE)).hasSize(1);
        assertThat(log.consumer.isActive()).isFalse();
    }

    @Test
    void shouldIgnoreAnAcknowledgementFromBeforeAFailure() {
        running = started("");

        assertThat(log.consumer.deliver("acknowledged, then cancelled")).isCompletedExceptionally();
    }

    @Test
    void shouldEndQuietlyWithTheApplication() {
        IncomingChannel channel = started("");

        channel.stop();
        channel.cancel();

        assertThat(log.consumer.isActive()).isFalse();
        assertThat(lines.all()).isEmpty();
        assertThat(ends).isEmpty();
    }

    @Test
    void shouldStartNoConsumerAfterACancellation() {
        IncomingChannel channel = channel("");
        channel.cancel();

        channel.start(log);

        assertThat(log.consumer).isNull();
    }

    @Test
    void shouldPassOnTheEndOfItsConsumer() {
        Exception refusal = new IllegalStateException();

        started("");
        log.consumer.ended.completeExceptionally(refusal);
        started("");
        log.consumer.close();

        assertThat(ends).containsExactly(refusal, "complete");
    }

    @Test
    void shouldFailAtAnInvalidRequest() {
        started("").request(0);

        assertThat(ends).singleElement().isInstanceOf(IllegalArgumentException.class);
        assertThat(log.consumer.isActive()).isFalse();
    }

    /** With a demand of one message. */
    private IncomingChannel started(String settings) {
        IncomingChannel channel = channel(settings);
        channel.start(log);
        channel.request(1);
        return channel;
    }

    private IncomingChannel channel(String settings) {
        Attributes attributes = attributes("incoming", "orders", "consumer=billing" + settings);
        return new IncomingChannel(IncomingSettings.read(attributes, Set.of(), log, JSON), new Sink(), Runnable::run);
    }

    private final class Sink implements Subscriber<Message<Object>> {

        @Override
        public void onSubscribe(Subscription subscription) {
            // The tests call the subscription themselves.
        }

        @Override
        public void onNext(Message<Object> message) {
            if ("breaks the subscriber".equals(message.getPayload())) {
                throw new IllegalStateException();
            }
            if ("acknowledged, then cancelled".equals(message.getPayload())) {
                message.ack();
                running.cancel();
            }
            messages.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            ends.add(failure);
        }

        @Override
        public void onComplete() {
            ends.add("complete");
        }
    }
}
