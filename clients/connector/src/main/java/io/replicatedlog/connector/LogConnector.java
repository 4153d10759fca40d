package io.replicatedlog.connector;

import static jakarta.enterprise.event.Reception.IF_EXISTS;
import static jakarta.interceptor.Interceptor.Priority.LIBRARY_AFTER;
import static jakarta.interceptor.Interceptor.Priority.LIBRARY_BEFORE;

import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationBeans;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.eclipse.microprofile.reactive.messaging.spi.Connector;
import org.eclipse.microprofile.reactive.messaging.spi.IncomingConnectorFactory;
import org.eclipse.microprofile.reactive.messaging.spi.OutgoingConnectorFactory;
import org.eclipse.microprofile.reactive.streams.operators.PublisherBuilder;
import org.eclipse.microprofile.reactive.streams.operators.ReactiveStreams;
import org.eclipse.microprofile.reactive.streams.operators.SubscriberBuilder;

/**
 * Connects channels with streams, through the {@linkplain io.replicatedlog.client.cdi.LogClientProducer injected client}:
 *
 * <pre>
 * mp.messaging.incoming.orders.connector=replicated-log
 * mp.messaging.incoming.orders.consumer=billing
 * mp.messaging.outgoing.audit.connector=replicated-log
 * </pre>
 *
 * <p>The runtime creates the channels while it validates the application, so an invalid attribute fails the deployment.
 * The application cannot work yet at that time. Therefore the channels start after the application's own start-up code.
 */
@ApplicationScoped
@Connector("replicated-log")
public class LogConnector implements IncomingConnectorFactory, OutgoingConnectorFactory {

    /** The time for which a stop waits for the log's answers to outgoing messages. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final Set<String> consumers = ConcurrentHashMap.newKeySet();
    private final List<IncomingChannel> incoming = new CopyOnWriteArrayList<>();
    private final List<OutgoingChannel> outgoing = new CopyOnWriteArrayList<>();

    /** Completes when the application has started. An injected channel can be subscribed to later. */
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    @Inject
    private LogClient log;

    @Inject
    private ApplicationExecutor executor;

    @Inject
    private BeanManager container;

    /** Empty on a platform without portable extensions. */
    private Optional<Emitters> emitters;

    private Optional<JsonBinding> binding;
    private Payloads payloads;

    @PostConstruct
    void open() {
        ApplicationBeans beans = new ApplicationBeans(container);
        emitters = beans.find(Emitters.class);
        binding = JsonBinding.ofPlatform();
        Map<Class<?>, EventMapper> found = new ConcurrentHashMap<>();
        payloads = new Payloads(type ->
                binding.map(JsonBinding::mapper).orElseGet(() -> found.computeIfAbsent(type, beans::mapperFor)));
    }

    @Override
    public PublisherBuilder<? extends Message<?>> getPublisherBuilder(Config config) {
        IncomingSettings settings =
                IncomingSettings.read(attributes(INCOMING_PREFIX, config), consumers, log, payloads);
        consumers.add(settings.consumer());
        return ReactiveStreams.<Message<Object>>fromPublisher(subscriber -> {
            IncomingChannel channel = new IncomingChannel(settings, subscriber, executor);
            incoming.add(channel);
            subscriber.onSubscribe(channel);
            started.thenRun(() -> channel.start(log));
        });
    }

    @Override
    public SubscriberBuilder<? extends Message<?>, Void> getSubscriberBuilder(Config config) {
        OutgoingChannel channel = new OutgoingChannel(attributes(OUTGOING_PREFIX, config), log, payloads, executor);
        outgoing.add(channel);
        return ReactiveStreams.fromSubscriber(channel);
    }

    private static Attributes attributes(String prefix, Config config) {
        return new Attributes(prefix, name -> config.getOptionalValue(name, String.class));
    }

    void start(@Observes(notifyObserver = IF_EXISTS) @Priority(LIBRARY_AFTER) Startup event) {
        outgoing.forEach(OutgoingChannel::start);
        started.complete(null);
    }

    /** Stores the last positions while the handlers and the client still work. */
    void stopIncoming(@Observes(notifyObserver = IF_EXISTS) @Priority(LIBRARY_BEFORE) Shutdown event) {
        incoming.forEach(IncomingChannel::stop);
        incoming.forEach(IncomingChannel::awaitStop);
    }

    void stopOutgoing(@Observes(notifyObserver = IF_EXISTS) @Priority(LIBRARY_AFTER) Shutdown event) {
        Instant end = Instant.now().plus(STOP_LIMIT);
        outgoing.forEach(channel -> channel.stop(
                emitters.filter(all -> all.feed(channel.channel())).isPresent(), Duration.between(Instant.now(), end)));
    }

    @PreDestroy
    void close() {
        binding.ifPresent(JsonBinding::close);
    }
}
