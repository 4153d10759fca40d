package io.replicatedlog.client;

import java.io.IOException;
import java.util.List;

/** Everything that code of an application can throw. Kotlin and Lombok let any method throw a checked exception. */
final class Thrown {

    /** The source of a parameterized test. */
    static final String KINDS = "io.replicatedlog.client.Thrown#kinds";

    private Thrown() {}

    static List<Throwable> kinds() {
        return List.of(
                new IllegalStateException("on purpose"),
                new IOException("on purpose"),
                new StackOverflowError("on purpose"));
    }

    @SuppressWarnings("unchecked") // hides a checked exception from the compiler
    static <R, T extends Throwable> R raise(Throwable thrown) throws T {
        throw (T) thrown;
    }
}
