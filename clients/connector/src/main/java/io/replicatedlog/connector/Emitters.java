package io.replicatedlog.connector;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.ProcessInjectionPoint;
import jakarta.enterprise.inject.spi.WithAnnotations;
import java.lang.reflect.ParameterizedType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** Finds the channels whose messages come from an {@link Emitter}. The container creates this extension. Thread-safe. */
public class Emitters implements Extension {

    private final Set<String> channels = ConcurrentHashMap.newKeySet();

    /** For the outgoing channel of each processor, its incoming one. */
    private final Map<String, String> sources = new ConcurrentHashMap<>();

    void findEmitter(@Observes ProcessInjectionPoint<?, ?> event) {
        Channel channel = event.getInjectionPoint().getAnnotated().getAnnotation(Channel.class);
        if (channel != null
                && event.getInjectionPoint().getType() instanceof ParameterizedType type
                && Emitter.class.equals(type.getRawType())) {
            channels.add(channel.value());
        }
    }

    void findProcessors(@Observes @WithAnnotations(Outgoing.class) ProcessAnnotatedType<?> event) {
        event.getAnnotatedType().getMethods().stream()
                .filter(method ->
                        method.isAnnotationPresent(Outgoing.class) && method.isAnnotationPresent(Incoming.class))
                .forEach(method -> sources.put(
                        method.getAnnotation(Outgoing.class).value(),
                        method.getAnnotation(Incoming.class).value()));
    }

    /** Returns whether an emitter feeds a channel, directly or through processors. */
    public boolean feed(String channel) {
        String source = channel;
        for (int i = 0; i < sources.size(); i++) {
            source = sources.getOrDefault(source, source);
        }
        return channels.contains(source);
    }
}
