package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.DeliveredEvent;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds the method behind a handler such as {@code billing::bill} or {@code event -> bill(event.data())}. Java does not reveal what a
 * lambda calls, so the candidates are the methods that take only the event, in the handler's class and in what it has captured.
 *
 * @param event the class of the events, or {@link Delivery}
 */
record HandlerMethods(Object handler, Class<?> event) {

    HandlerMethods {
        Objects.requireNonNull(handler, "handler");
    }

    /** @throws IllegalArgumentException if there are candidates, and each one would commit apart from the inbox */
    void requireJoining(Transactions transactions) {
        List<Method> candidates = candidates();
        if (!candidates.isEmpty() && candidates.stream().allMatch(transactions::isLeftBy)) {
            Method method = candidates.get(0);
            throw new IllegalArgumentException(
                    method.getDeclaringClass().getName() + "." + method.getName()
                            + " cannot be an inbox handler, because its propagation would leave the inbox's transaction."
                            + " Remove @Transactional. If the method is only a step that may happen twice, call it from a handler method that takes the event");
        }
    }

    private List<Method> candidates() {
        try {
            Class<?> type = handler.getClass();
            return (type.isHidden()
                            ? Stream.of(type.getDeclaredFields()).<Class<?>>map(Field::getType)
                            : Stream.<Class<?>>of(type))
                    .flatMap(one -> Stream.<Class<?>>iterate(one, Objects::nonNull, Class::getSuperclass))
                    .filter(level ->
                            !level.isSynthetic()) // a container's proxy repeats the methods without their annotations
                    .flatMap(level -> Stream.of(level.getDeclaredMethods()))
                    .filter(method -> !method.isSynthetic() && method.getParameterCount() == 1)
                    .filter(method -> isEvent(method.getGenericParameterTypes()[0]))
                    .toList();
        } catch (LinkageError | TypeNotPresentException e) { // a captured class names one that the application lacks
            return List.of();
        }
    }

    private boolean isEvent(Type parameter) {
        return parameter instanceof ParameterizedType generic && generic.getRawType() == DeliveredEvent.class
                ? isEvent(generic.getActualTypeArguments()[0])
                : parameter instanceof Class<?> plain && event.isAssignableFrom(plain);
    }
}
