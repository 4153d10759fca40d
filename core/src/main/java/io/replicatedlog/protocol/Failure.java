package io.replicatedlog.protocol;

import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.log.ReplicatedLogException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Describes failed calls to other nodes in a few words. */
public final class Failure {

    private static final String PLATFORM_TIMEOUT =
            "org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException";

    private Failure() {}

    /** Describes a failure for operators, without class names. */
    public static String describe(Throwable failure) {
        return ownMessage(failure)
                .or(() -> ConnectionFault.describe(failure, "TLS_AUTHORITIES_FILE or TLS_TRUST_STORE"))
                .orElseGet(() -> describeUnusual(failure));
    }

    private static String describeUnusual(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Failure::causeOf)
                .filter(SSLException.class::isInstance)
                .map(tls -> "TLS fails: " + tls.getMessage())
                .findFirst()
                .orElse(rootOf(failure) instanceof IOException ? "connection lost" : "call failed");
    }

    /** Makes a call, and turns an exception that it throws into a failed stage. */
    public static <T> CompletionStage<T> staged(Supplier<CompletionStage<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Removes the {@link CompletionException} around the failure of a stage. */
    public static Throwable unwrap(Throwable failure) {
        BrokenClasses.check(failure);
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static Optional<String> ownMessage(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Failure::causeOf)
                .filter(ReplicatedLogException.class::isInstance)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** Returns whether the failure is a time-out: of a socket, or of the {@code @Timeout} of the server's REST clients. */
    public static boolean isTimeout(Throwable failure) {
        return PLATFORM_TIMEOUT.equals(failure.getClass().getName())
                || rootOf(failure) instanceof SocketTimeoutException;
    }

    /** Returns whether the connection was refused: the called process has ended. */
    public static boolean isRefusedConnection(Throwable failure) {
        return rootOf(failure) instanceof ConnectException;
    }

    /** Returns whether the other side has ended a connection that was open. */
    public static boolean isClosedConnection(Throwable failure) {
        return rootOf(failure) instanceof IOException && !isRefusedConnection(failure) && !isTimeout(failure);
    }

    /** The innermost cause. */
    public static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (causeOf(root) != null) {
            root = causeOf(root);
        }
        return root;
    }

    private static Throwable causeOf(Throwable failure) {
        return failure.getCause() == failure ? null : failure.getCause();
    }
}
