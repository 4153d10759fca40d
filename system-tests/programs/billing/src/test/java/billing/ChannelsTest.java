package billing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.junit.KeptLog;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.junit.jupiter.api.Test;

/** The connector on Quarkus, with the application's Jackson. */
@QuarkusTest
@KeptLog
class ChannelsTest {
    @Inject
    Channels channels;

    @Inject
    LogClient log;

    @Test
    void shouldKeepTheOrderThroughAnExceptionAndAnIgnoredType() throws Exception {
        List<Channels.Written> all =
                IntStream.range(0, 40).mapToObj(Channels.Written::new).toList();
        Events<Channels.Note> notes = log.events(Channels.Note.class);
        channels.sent.send(all.get(0)).toCompletableFuture().get(1, TimeUnit.MINUTES);
        assertEquals(
                "{\"type\":\"written\",\"page_number\":0}",
                notes.readNewest("notes", 1).get(0).entry().message());

        log.stream("notes").append("{\"type\":\"other\"}");
        notes.appendAll("notes", all.subList(1, all.size()));

        await().atMost(Duration.ofMinutes(1)).until(() -> channels.notes.size() >= all.size());
        assertEquals(all, channels.notes);
    }

    @Test
    void shouldConvertAPlainClassAndGiveItsEntry() throws Exception {
        channels.plain.send(new Channels.Written(7));

        Message<Channels.Written> message = channels.whole.get(1, TimeUnit.MINUTES);
        assertEquals(new Channels.Written(7), message.getPayload());
        assertEquals("{\"page_number\":7}", message.unwrap(Delivery.class).message());
    }
}
