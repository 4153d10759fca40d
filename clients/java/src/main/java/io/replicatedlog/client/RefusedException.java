package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.ProblemDocument;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The log refused the request, and would refuse the same request again: change the request. The log appended nothing.
 */
public sealed class RefusedException extends LogException permits LogReplacedException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String type;

    /** -1 if the answer did not contain the start. */
    private final long start;

    /** -1 if the answer did not contain the end. */
    private final long end;

    /** Empty if the answer named no stream. */
    private final String stream;

    RefusedException(ProblemDocument problem) {
        super(problem.detail(), null);
        this.status = problem.status();
        this.type = problem.type();
        this.start = problem.start();
        this.end = problem.end();
        this.stream = problem.stream();
    }

    static RefusedException of(ProblemDocument problem) {
        return problem.type().equals(LogReplacedException.TYPE)
                ? new LogReplacedException(problem.detail(), problem.lostFrom(), problem.lostBefore())
                : new RefusedException(problem);
    }

    /** Returns the HTTP status. */
    public int status() {
        return status;
    }

    /**
     * Returns the type of the problem, such as {@code invalid-write-concern} or {@code trimmed}; empty if the answer
     * had none.
     */
    public String type() {
        return type;
    }

    /** Returns the first offset of the log if the requested entries were {@code trimmed}: continue to read there. */
    public OptionalLong start() {
        return start < 0 ? OptionalLong.empty() : OptionalLong.of(start);
    }

    /**
     * Returns the end of the log, or of the {@linkplain LogStream stream}, if it differs from the
     * {@linkplain AppendOptions#expectedEnd(long) expected end} ({@code end-moved}). Empty if the token may not read the
     * stream.
     */
    public OptionalLong end() {
        return end < 0 ? OptionalLong.empty() : OptionalLong.of(end);
    }

    /** Returns the stream whose condition does not hold ({@code end-moved}). */
    public Optional<String> stream() {
        return Optional.of(stream).filter(name -> !name.isEmpty());
    }
}
