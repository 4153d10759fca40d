package io.replicatedlog.cli;

import io.replicatedlog.backup.Backups;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Ends a command with exit status 1, and its message as the only line. */
final class CommandFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    CommandFailure(String message) {
        super(message);
    }

    /** The cause of any failure, for an operator. */
    static String explain(Throwable failure) {
        return Backups.explain(unwrap(failure));
    }

    static Throwable unwrap(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException
                || failure instanceof ExecutionException
                || failure instanceof UncheckedIOException;
        return isWrapper && failure.getCause() != null ? unwrap(failure.getCause()) : failure;
    }
}
