package io.replicatedlog.cli.audit;

/** A tile, checkpoint, receipt or key is not valid. The message names the cause, and never quotes a key. */
public final class EvidenceException extends RuntimeException {

    private static final long serialVersionUID = 1;

    EvidenceException(String message) {
        super(message);
    }
}
