package io.replicatedlog.simulation;

/** Ends the present task, because its process has ended. An error, so that the product does not catch it. */
final class ProcessEndedError extends Error {
    private static final long serialVersionUID = 1L;

    ProcessEndedError() {
        super("the process has ended", null, false, false);
    }
}
