package io.replicatedlog.http;

import io.replicatedlog.log.ReplicatedLogException;

/**
 * A request that fails with a problem of this type. The message says what to send instead, or when to retry. Nothing was
 * stored, unless the type says that the outcome is unknown.
 */
public final class BadRequestProblem extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /** The longest part of a client's parameter name that a message quotes. */
    private static final int MAX_SHOWN = 40;

    private final ProblemType type;

    public BadRequestProblem(ProblemType type, String detail) {
        super(detail);
        this.type = type;
    }

    /**
     * A parameter that the API does not know.
     *
     * @param instead a clause that names the known parameters
     */
    public static BadRequestProblem unread(String name, String instead) {
        String shown = name.length() > MAX_SHOWN ? name.substring(0, MAX_SHOWN) + "…" : name;
        return new BadRequestProblem(ProblemType.BAD_REQUEST, "Unknown parameter \"" + shown + "\": " + instead);
    }

    public ProblemType type() {
        return type;
    }
}
