package io.replicatedlog.syntax;

/** The issuer of the tokens that the command {@code token} signs with the key of {@code init}. It serves one log, so it names no audience. */
public final class OwnIssuer {

    /** The value of the claim {@code iss}. */
    public static final String NAME = "replicated-log";

    private OwnIssuer() {}
}
