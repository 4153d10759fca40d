package io.replicatedlog.client.internal.http;

import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletionException;

/** Says why a node has not answered. The JDK has the same exception without a message for an unknown host and for a closed port. */
public final class NoAnswer {

    private NoAnswer() {}

    public static String cause(Throwable thrown) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (!(failure instanceof ConnectException) || failure.getMessage() != null) {
            return failure.toString();
        }
        Throwable root = failure;
        while (root instanceof ConnectException && root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof UnresolvedAddressException
                ? "cannot connect: unknown host"
                : "cannot connect: connection refused";
    }
}
