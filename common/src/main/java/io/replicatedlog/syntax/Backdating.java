package io.replicatedlog.syntax;

import java.util.function.Predicate;

/** A running log gives each entry the present time. It rejects a line that asks for another one, unless a log has exported that line. */
public final class Backdating {

    public static final String REJECTION =
            "A running log cannot store an entry with its own \"timestamp\". Remove that field,"
                    + " or keep the times by building a new log with: replicated-log import";

    private Backdating() {}

    /** @param has tests whether the line has a member */
    public static boolean isAskedBy(Predicate<String> has) {
        return has.test("timestamp") && !(has.test("offset") && has.test("epoch"));
    }
}
