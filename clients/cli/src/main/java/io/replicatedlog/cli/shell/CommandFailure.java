package io.replicatedlog.cli.shell;

import io.replicatedlog.backup.Backups;
import io.replicatedlog.client.OutcomeUnknownException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.UnavailableException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Ends a command with exit status 1, and its message as the only line. */
public final class CommandFailure extends RuntimeException {

    /** Follows the cause of a refusal with status 401. */
    public static final String TOKEN_HINT = " (see --token-file)";

    private static final long serialVersionUID = 1;

    public CommandFailure(String message) {
        super(message);
    }

    public CommandFailure(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether a failure may have its cause on the way to the nodes. */
    static boolean isUnanswered(Throwable failure) {
        return Stream.of(ConnectException.class, UnavailableException.class, OutcomeUnknownException.class)
                .anyMatch(type -> hasCause(failure, type));
    }

    static boolean lacksValidToken(Throwable failure) {
        return failure != null
                && (failure instanceof RefusedException refused && refused.status() == 401
                        || lacksValidToken(failure.getCause()));
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return failure != null && (type.isInstance(failure) || hasCause(failure.getCause(), type));
    }

    /** The cause of any failure, for an operator. */
    public static String explain(Throwable failure) {
        return Backups.explain(unwrap(failure));
    }

    public static Throwable unwrap(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException
                || failure instanceof ExecutionException
                || failure instanceof UncheckedIOException;
        return isWrapper && failure.getCause() != null ? unwrap(failure.getCause()) : failure;
    }
}
