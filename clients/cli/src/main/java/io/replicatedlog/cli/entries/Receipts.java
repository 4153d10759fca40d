package io.replicatedlog.cli.entries;

import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.OutcomeUnknownException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The outcomes of the lines that {@code append} has sent. Thread-safe. */
public final class Receipts {

    private long sent;
    private long answered;

    /** The lines that are stored or left out. */
    private long done;

    private long leftOut;
    private boolean hasInputEnded;
    private Throwable inputFailure;

    /** The failure of the line with the lowest number; later lines only fail because of it. */
    private Throwable failure;

    private long failedLine = Long.MAX_VALUE;
    private long lastUnknownLine;

    /** The number of the next line; 0 if a line has failed, and no more may be sent. */
    public synchronized long next() {
        return failure == null ? ++sent : 0;
    }

    /** @param cause {@code null} if the line is stored */
    public synchronized void answered(long line, Throwable cause) {
        answered++;
        if (cause == null) {
            done++;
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

    /** @param cause the failure of the last line that was sent before this one; {@code null} for none */
    public synchronized void leftOut(long line, Throwable cause) {
        leftOut += cause == null ? 1 : 0;
        answered(line, cause);
    }

    /** @param cause {@code null} at the regular end */
    public synchronized void inputEnded(Throwable cause) {
        hasInputEnded = true;
        inputFailure = cause;
        notifyAll();
    }

    /** Waits until every line is answered that will ever be sent; returns false if the limit comes first. */
    public synchronized boolean awaitEnd(Duration limit) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!isComplete() && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return isComplete();
    }

    /** @throws CommandFailure unless the whole input is stored; call it after the end */
    public synchronized void requireAllStored() {
        if (failure != null) {
            throw new CommandFailure(
                    "Line " + failedLine + " failed: " + CommandFailure.explain(failure) + "; "
                            + count(lastUnknownLine),
                    failure);
        }
        if (inputFailure != null) {
            throw new CommandFailure(CommandFailure.explain(inputFailure) + "; " + count(0));
        }
    }

    /** The state for a command that ends now. The log stores lines in order, so the stored ones are the first ones. */
    public synchronized String progress() {
        long lastUnknown = answered < sent ? sent : lastUnknownLine;
        return count(lastUnknown) + "; line " + (Math.max(done, lastUnknown) + 1) + " is the first that is not stored";
    }

    private String count(long lastUnknown) {
        long stored = done - leftOut;
        return stored
                + (stored == 1 ? " line was stored" : " lines were stored")
                + (leftOut == 0 ? "" : " and " + leftOut + " left out")
                + (lastUnknown == 0 ? "" : ", and the lines up to number " + lastUnknown + " may be");
    }

    private boolean isComplete() {
        return answered == sent && (hasInputEnded || failure != null);
    }
}
