package io.replicatedlog.cli;

import io.replicatedlog.client.OutcomeUnknownException;

/** The outcomes of the lines that {@code append} has sent. Thread-safe. */
final class Receipts {

    private long sent;
    private long answered;
    private long stored;
    private boolean hasInputEnded;
    private Throwable inputFailure;

    /** The failure of the line with the lowest number; later lines only fail because of it. */
    private Throwable failure;

    private long failedLine = Long.MAX_VALUE;
    private long lastUnknownLine;

    /** The number of the next line; 0 if a line has failed, and no more may be sent. */
    synchronized long next() {
        return failure == null ? ++sent : 0;
    }

    /** @param cause {@code null} if the line is stored */
    synchronized void answered(long line, Throwable cause) {
        answered++;
        if (cause == null) {
            stored++;
        } else {
            if (line < failedLine) {
                failedLine = line;
                failure = cause;
            }
            if (CommandFailure.unwrap(cause) instanceof OutcomeUnknownException) {
                lastUnknownLine = Math.max(lastUnknownLine, line);
            }
        }
        if (isComplete()) {
            notifyAll();
        }
    }

    /** @param cause {@code null} at the regular end */
    synchronized void inputEnded(Throwable cause) {
        hasInputEnded = true;
        inputFailure = cause;
        notifyAll();
    }

    /**
     * Waits until every line is answered that will ever be sent.
     *
     * @throws CommandFailure unless the whole input is stored
     */
    synchronized void requireAllStored() throws InterruptedException {
        while (!isComplete()) {
            wait();
        }
        String count = "; " + stored + (stored == 1 ? " line was stored" : " lines were stored");
        if (failure != null) {
            throw new CommandFailure("Line " + failedLine + " failed: " + CommandFailure.explain(failure) + count
                    + (lastUnknownLine == 0 ? "" : ", and the lines up to number " + lastUnknownLine + " may be"));
        }
        if (inputFailure != null) {
            throw new CommandFailure(CommandFailure.explain(inputFailure) + count);
        }
    }

    private boolean isComplete() {
        return answered == sent && (hasInputEnded || failure != null);
    }
}
