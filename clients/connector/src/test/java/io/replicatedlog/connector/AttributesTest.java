package io.replicatedlog.connector;

import static io.replicatedlog.connector.ScriptedLog.JSON;
import static io.replicatedlog.connector.ScriptedLog.attributes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.consumer.ConsumerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A channel with an invalid configuration cannot be created, and the message names the property. */
class AttributesTest {

    private final ScriptedLog log = new ScriptedLog();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders | consumer=a b                     | orders.consumer cannot be "a b". Expected 1 to 191 of
            orders | consumer=a*                      | orders.consumer cannot be "a*". Expected 1 to 191 of
            orders | consumer=taken                   | orders.consumer cannot be "taken". Another channel
            orders | consumer=a,stream=a/b            | orders.stream cannot be "a/b".
            orders | consumer=a,stream=*-paid         | orders.stream cannot be "*-paid".
            orders | consumer=a,stream=..             | orders.stream cannot be "..".
            orders | consumer=a,stream=failed:a       | orders.stream cannot be "failed:a". A consumer cannot read
            orders | consumer=a,stream=consumer:a     | orders.stream cannot be "consumer:a". A consumer cannot read
            a/b    | consumer=a                       | a/b.stream cannot be "a/b".
            orders | consumer=a,payload=com.Missing   | orders.payload cannot be "com.Missing". Expected text, entry, or
            orders | consumer=a,payload=Text          | orders.payload cannot be "Text". Expected text, entry, or
            orders | consumer=a,attempts=0            | orders.attempts cannot be "0". Invalid attempts
            orders | consumer=a,attempts=many         | orders.attempts cannot be "many". Expected a whole number
            orders | consumer=a,lease-ms=999          | orders.lease-ms cannot be "999". Invalid lease
            orders | consumer=a,position-period-ms=9  | orders.position-period-ms cannot be "9". Invalid positionPeriod
            orders | consumer=a,lease-ms=5s           | orders.lease-ms cannot be "5s". Expected a whole number
            orders | consumer=a,parallel=0            | orders.parallel cannot be "0". Invalid parallel
            orders | consumer=a,max-unacknowledged=0  | orders.max-unacknowledged cannot be "0". Invalid maxUn
            orders | consumer=a,from=17               | orders.from cannot be "17". Expected start or end
            orders | consumer=a,erasures=true         | orders.erasures needs mp.messaging.incoming.orders.payload=entry
            orders | consumer=a,inbox=true            | orders.inbox is not supported
            v1.new | consumer=a,attempts=0            | "v1.new".attempts cannot be "0".
            """)
    void shouldRefuseAnIncomingChannel(String channel, String settings, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> readIncoming(channel, settings))
                .withMessageStartingWith("mp.messaging.incoming." + message);
    }

    @Test
    void shouldPassEachAttributeToTheConsumer() {
        assertThat(readIncoming(
                                "orders",
                                "consumer=a,payload=entry,erasures=true,attempts=2,lease-ms=3000,max-unacknowledged=1,pause-after=4,from=end,outage-on=java.io.IOException")
                        .options())
                .usingRecursiveComparison()
                .isEqualTo(new ConsumerOptions()
                        .onDemand()
                        .withErasures()
                        .outageOnJdbc()
                        .outageOnLog()
                        .outageOn(IOException.class)
                        .attempts(2)
                        .lease(Duration.ofSeconds(3))
                        .maxUnacknowledged(1)
                        .pauseAfter(4)
                        .fromEnd());
    }

    @Test
    void shouldRequireAConsumer() {
        assertThatThrownBy(() -> readIncoming("orders", ""))
                .isInstanceOf(NoSuchElementException.class)
                .hasMessage("mp.messaging.incoming.orders.consumer is required, but not set");
    }

    @Test
    void shouldAcceptTheLongestNameOfAConsumerAndNoLongerOne() {
        readIncoming("orders", "consumer=" + "a".repeat(191));

        assertThatIllegalArgumentException().isThrownBy(() -> readIncoming("orders", "consumer=" + "a".repeat(192)));
    }

    @ParameterizedTest
    @CsvSource({"audit, stream=audit-*, audit-*", "a/b, '', a/b"})
    void shouldRefuseAnOutgoingChannel(String channel, String settings, String stream) {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> new OutgoingChannel(attributes("outgoing", channel, settings), log, JSON, Runnable::run))
                .withMessageStartingWith("mp.messaging.outgoing." + channel + ".stream cannot be \"" + stream + "\".");
    }

    private IncomingSettings readIncoming(String channel, String settings) {
        return IncomingSettings.read(attributes("incoming", channel, settings), Set.of("taken"), log, JSON);
    }
}
