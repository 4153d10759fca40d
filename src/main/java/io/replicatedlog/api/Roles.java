package io.replicatedlog.api;

/**
 * The roles of clients, which {@link ClientAccess} finds in their token. Checked only with {@code CLIENT_AUTHENTICATION=jwt}; otherwise
 * every client may send every request.
 */
public final class Roles {

    /** May read the log and the state of the cluster. */
    public static final String READER = "log-reader";

    /** May append. */
    public static final String WRITER = "log-writer";

    /** May send every request, including those of the testing API. */
    public static final String ADMIN = "log-admin";

    private Roles() {}
}
