package io.replicatedlog.reading;

import io.replicatedlog.log.ReplicatedLogException;

/** The limit of readers that wait for entries or follow the log is reached, or that of their memory. */
public final class TooManyReadersException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /**
     * @param what the readers do, such as "wait for entries"
     * @param property the configuration property with the limit
     */
    public TooManyReadersException(int most, String what, String property) {
        super("The limit of " + most + " readers that " + what + " is reached (" + property
                + "); read again later, or from another node");
    }

    private TooManyReadersException(String message) {
        super(message);
    }

    public static TooManyReadersException ofMemory() {
        return new TooManyReadersException(
                "Other responses hold this node's memory; read again in a moment, with a lower limit, or from another node");
    }
}
