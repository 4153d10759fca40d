package io.replicatedlog.connector.application;

import io.replicatedlog.client.consumer.Delivery;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.concurrent.CompletionStage;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** The kinds of methods that the shop does not have. */
@ApplicationScoped
public class Channels {

    public record Word(String text) {}

    @Inject
    @Channel("starts")
    private Emitter<String> starts;

    private volatile boolean isStarted;

    void start(@Observes Startup event) {
        starts.send("started");
        isStarted = true;
    }

    @Incoming("words")
    @Outgoing("echoes")
    public Word echo(Word word) throws NamingException {
        if ("error".equals(word.text())) {
            throw new IllegalStateException("no echo");
        }
        return new Word(
                word.text() + (isStarted ? " in " : " before ") + InitialContext.doLookup("java:module/ModuleName"));
    }

    @Incoming("manual")
    public CompletionStage<Void> note(Message<String> message) {
        if ("error".equals(message.getPayload())) {
            throw new IllegalStateException("no note");
        }
        Delivery entry = message.unwrap(Delivery.class);
        entry.append("notes", entry.stream() + " " + entry.offset());
        return message.ack();
    }
}
