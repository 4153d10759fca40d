package io.replicatedlog.postgres;

import java.lang.reflect.Proxy;

/** Implements the wide interfaces of JDBC and Jakarta EE by the names of their methods. */
public final class Stubs {

    private Stubs() {}

    /** Answers one call. */
    public interface Answer {
        Object to(String method, Object... arguments) throws Exception;
    }

    public static <T> T of(Class<T> type, Answer answer) {
        return type.cast(Proxy.newProxyInstance(
                Stubs.class.getClassLoader(),
                new Class<?>[] {type},
                (stub, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(stub);
                    case "toString" -> type.getSimpleName();
                    default -> answer.to(method.getName(), arguments);
                }));
    }
}
