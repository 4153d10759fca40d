package io.replicatedlog.client.consumer;

import java.util.Objects;
import java.util.stream.Stream;

/** The chain of causes of a handler's failure. */
final class Causes {
    /** Causes may form a circle. */
    private static final int MAX_DEPTH = 20;

    /** Leaves room for the outer exception in a stored error. */
    private static final int MAX_ROOT_CHARACTERS = 700;

    private Causes() {}

    /** Begins with the failure itself. */
    static Stream<Throwable> of(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH);
    }

    /** Names the root cause first, because long errors lose their end. */
    static String withRoot(Throwable failure) {
        String outer = describe(failure);
        String root = describe(of(failure).reduce(failure, (any, next) -> next));
        boolean isWrittenForOperators = failure.getStackTrace().length == 0
                && !outer.startsWith(failure.getClass().getName());
        return isWrittenForOperators || root.equals(outer)
                ? outer
                : root.substring(0, Math.min(root.length(), MAX_ROOT_CHARACTERS)) + "; wrapped in "
                        + outer.replace(": " + root, "");
    }

    static String describe(Throwable failure) {
        try {
            return Objects.requireNonNull(failure.toString());
        } catch (RuntimeException e) { // an exception of the application may compute its message
            return failure.getClass().getName();
        }
    }
}
