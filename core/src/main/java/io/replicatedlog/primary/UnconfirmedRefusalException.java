package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The primary's own log refuses an append; nothing was stored. The client gets the {@link #answer}, never this exception. */
public final class UnconfirmedRefusalException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final RuntimeException refusal;
    private final transient CompletionStage<Void> confirmation;

    UnconfirmedRefusalException(RuntimeException refusal, CompletionStage<Void> confirmation) {
        super("Not confirmed yet: " + refusal.getMessage());
        this.refusal = refusal;
        this.confirmation = confirmation;
    }

    /** Always fails: with the refusal once it is sure, or as {@link Confirmations#ofEntries} does. */
    public <T> CompletionStage<T> answer() {
        return confirmation.thenCompose(sure -> CompletableFuture.failedStage(refusal));
    }
}
