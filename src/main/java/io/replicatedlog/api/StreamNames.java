package io.replicatedlog.api;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.syntax.StreamName;

/** Checks the names of streams in requests. */
public final class StreamNames {

    private StreamNames() {}

    /** @throws BadRequestProblem if the name is not allowed */
    public static String require(String name) {
        if (!StreamName.isValid(name)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM, "The name of a stream must be " + StreamName.ALLOWED);
        }
        return name;
    }

    /** @throws BadRequestProblem if no name can start with this text */
    public static String requirePrefix(String prefix) {
        if (!StreamName.isPrefix(prefix)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "A prefix is the beginning of names, without *, such as order-; a name has " + StreamName.ALLOWED);
        }
        return prefix;
    }
}
