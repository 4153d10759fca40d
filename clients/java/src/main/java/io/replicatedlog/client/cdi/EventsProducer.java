package io.replicatedlog.client.cdi;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.InjectionPoint;
import java.lang.reflect.ParameterizedType;

/** Produces {@link Events} for the class that an injection point names. */
@Dependent
class EventsProducer {
    @Produces
    @SuppressWarnings("unchecked") // the injection point has this type
    <E> Events<E> events(LogClient log, InjectionPoint place) {
        if (place.getType() instanceof ParameterizedType events
                && events.getActualTypeArguments()[0] instanceof Class<?> type) {
            return log.events((Class<E>) type);
        }
        throw new IllegalArgumentException(place.getMember() + " must name a class, as in Events<OrderEvent>");
    }
}
