package io.replicatedlog.fatal;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Decides whether a node can continue after an {@link Error}. Most errors pass, such as a shortage of threads. But once a class has
 * failed to load or initialize, the JVM repeats that failure until the process ends, so only a restart helps.
 *
 * <p>Code that catches an error without rethrowing it calls {@link #check}. This class uses no other class of the application,
 * because it runs when classes cannot be loaded. Thread-safe.
 */
public final class BrokenClasses {

    private static final String OWN = "io.replicatedlog.";

    /** A chain of causes can be circular. */
    private static final int MAX_CAUSES = 20;

    private static volatile Consumer<LinkageError> reaction = broken -> {};

    private BrokenClasses() {}

    /** Sets what happens when a broken class is found. By default, nothing does. */
    public static void whenFound(Consumer<LinkageError> next) {
        reaction = next;
    }

    /** Reacts if a failure or one of its causes shows a broken class. Accepts {@code null}. */
    public static void check(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof LinkageError error && needsRestart(error)) {
                reaction.accept(error);
                return;
            }
            cause = cause.getCause();
        }
    }

    /** Runs a task and checks what it throws, because an executor would only log that. */
    public static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            check(e);
            throw e;
        }
    }

    /** Wraps a callback for {@code whenComplete}. What a callback throws ends up in a stage that often has no reader. */
    public static <T> BiConsumer<T, Throwable> checked(BiConsumer<T, Throwable> callback) {
        return (result, failure) -> {
            check(failure);
            run(() -> callback.accept(result, failure));
        };
    }

    /**
     * A request can lead a library to an optional dependency that is not shipped, or into a bug of its own. A restart would not
     * change that, and would let any client stop the node.
     */
    private static boolean needsRestart(LinkageError error) {
        if (error instanceof UnsatisfiedLinkError) {
            return false; // the JVM does not remember a native library that failed to load
        }
        if (error instanceof ClassFormatError) {
            return true; // how Liberty reports a class file that exists, but cannot be read
        }
        String name = error.getMessage();
        if (error instanceof NoClassDefFoundError && name != null && name.indexOf(' ') < 0) {
            return name.replace('/', '.').startsWith(OWN)
                    || BrokenClasses.class.getResource("/" + name.replace('.', '/') + ".class") != null;
        }
        for (StackTraceElement frame : error.getStackTrace()) {
            if (!"java.base".equals(frame.getModuleName())) {
                return frame.getClassName().startsWith(OWN);
            }
        }
        return false;
    }
}
