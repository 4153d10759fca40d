package io.replicatedlog.connector.signatures;

import static java.util.concurrent.CompletableFuture.completedFuture;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.eclipse.microprofile.reactive.messaging.Outgoing;
import org.eclipse.microprofile.reactive.streams.operators.ProcessorBuilder;
import org.eclipse.microprofile.reactive.streams.operators.PublisherBuilder;
import org.eclipse.microprofile.reactive.streams.operators.ReactiveStreams;
import org.eclipse.microprofile.reactive.streams.operators.SubscriberBuilder;
import org.reactivestreams.Processor;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;

/** Each method has the name of its channel, and throws for the message "error". */
@ApplicationScoped
public class Signatures {

    @Incoming("payload")
    public void payload(String p) {
        check(p);
    }

    @Incoming("payloadResult")
    @Outgoing("payloadResultOut")
    public String payloadResult(String p) {
        return check(p);
    }

    @Incoming("payloadStage")
    public CompletionStage<Void> payloadStage(String p) {
        check(p);
        return completedFuture(null);
    }

    @Incoming("payloadStageResult")
    @Outgoing("payloadStageResultOut")
    public CompletionStage<String> payloadStageResult(String p) {
        return completedFuture(check(p));
    }

    @Incoming("messageStage")
    public CompletionStage<Void> messageStage(Message<String> m) {
        return check(m).ack();
    }

    @Incoming("messageResult")
    @Outgoing("messageResultOut")
    public Message<String> messageResult(Message<String> m) {
        return check(m);
    }

    @Incoming("messageStageResult")
    @Outgoing("messageStageResultOut")
    public CompletionStage<Message<String>> messageStageResult(Message<String> m) {
        return completedFuture(check(m));
    }

    @Incoming("payloadSubscriber")
    public Subscriber<String> payloadSubscriber() {
        return ReactiveStreams.<String>builder().forEach(Signatures::check).build();
    }

    @Incoming("payloadSubscriberBuilder")
    public SubscriberBuilder<String, Void> payloadSubscriberBuilder() {
        return ReactiveStreams.<String>builder().forEach(Signatures::check);
    }

    @Incoming("messageSubscriber")
    public Subscriber<Message<String>> messageSubscriber() {
        return ReactiveStreams.<Message<String>>builder()
                .forEach(m -> check(m).ack())
                .build();
    }

    @Incoming("messageSubscriberBuilder")
    public SubscriberBuilder<Message<String>, Void> messageSubscriberBuilder() {
        return ReactiveStreams.<Message<String>>builder().forEach(m -> check(m).ack());
    }

    @Incoming("payloadProcessor")
    @Outgoing("payloadProcessorOut")
    public Processor<String, String> payloadProcessor() {
        return ReactiveStreams.<String>builder().map(Signatures::check).buildRs();
    }

    @Incoming("payloadPublisher")
    @Outgoing("payloadPublisherOut")
    public Publisher<String> payloadPublisher(String in) {
        return ReactiveStreams.of(check(in)).buildRs();
    }

    @Incoming("payloadTransformer")
    @Outgoing("payloadTransformerOut")
    public Publisher<String> payloadTransformer(Publisher<String> in) {
        return ReactiveStreams.fromPublisher(in).map(Signatures::check).buildRs();
    }

    @Incoming("payloadProcessorBuilder")
    @Outgoing("payloadProcessorBuilderOut")
    public ProcessorBuilder<String, String> payloadProcessorBuilder() {
        return ReactiveStreams.<String>builder().map(Signatures::check);
    }

    @Incoming("payloadPublisherBuilder")
    @Outgoing("payloadPublisherBuilderOut")
    public PublisherBuilder<String> payloadPublisherBuilder(String in) {
        return ReactiveStreams.of(check(in));
    }

    @Incoming("payloadTransformerBuilder")
    @Outgoing("payloadTransformerBuilderOut")
    public PublisherBuilder<String> payloadTransformerBuilder(PublisherBuilder<String> in) {
        return in.map(Signatures::check);
    }

    @Incoming("messageProcessor")
    @Outgoing("messageProcessorOut")
    public Processor<Message<String>, Message<String>> messageProcessor() {
        return ReactiveStreams.<Message<String>>builder().map(Signatures::check).buildRs();
    }

    @Incoming("messagePublisher")
    @Outgoing("messagePublisherOut")
    public Publisher<Message<String>> messagePublisher(Message<String> in) {
        return ReactiveStreams.of(check(in)).buildRs();
    }

    @Incoming("messageTransformer")
    @Outgoing("messageTransformerOut")
    public Publisher<Message<String>> messageTransformer(Publisher<Message<String>> in) {
        return ReactiveStreams.fromPublisher(in).map(Signatures::check).buildRs();
    }

    @Incoming("messageProcessorBuilder")
    @Outgoing("messageProcessorBuilderOut")
    public ProcessorBuilder<Message<String>, Message<String>> messageProcessorBuilder() {
        return ReactiveStreams.<Message<String>>builder().map(Signatures::check);
    }

    @Incoming("messagePublisherBuilder")
    @Outgoing("messagePublisherBuilderOut")
    public PublisherBuilder<Message<String>> messagePublisherBuilder(Message<String> in) {
        return ReactiveStreams.of(check(in));
    }

    @Incoming("messageTransformerBuilder")
    @Outgoing("messageTransformerBuilderOut")
    public PublisherBuilder<Message<String>> messageTransformerBuilder(PublisherBuilder<Message<String>> in) {
        return in.map(Signatures::check);
    }

    private static <T> T check(T in) {
        if ("error".equals(in instanceof Message<?> message ? message.getPayload() : in)) {
            throw new IllegalStateException("no luck");
        }
        return in;
    }
}
