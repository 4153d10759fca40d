package io.replicatedlog.log;

/** Bytes that are not valid records: truncated, altered or out of order. The message names the fault. */
public final class CorruptRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    public CorruptRecordException(String message) {
        super(message);
    }
}
