package io.replicatedlog.log;

/** The log has too little free space for more entries. The log is unchanged, and no offset was assigned. */
public final class LogFullException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    public LogFullException(String message) {
        super(message);
    }
}
