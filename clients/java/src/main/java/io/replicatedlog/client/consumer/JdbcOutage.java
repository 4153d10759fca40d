package io.replicatedlog.client.consumer;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells an outage of a database from a failed statement. Applications use {@link ConsumerOptions#outageOnJdbc}. */
public final class JdbcOutage {
    /**
     * Connection; resources, but not a limit that one statement exceeds; shutdown; system; a rollback for a rival, but not for a
     * constraint; a standby; an ended session.
     */
    private static final Pattern PASSING = Pattern.compile("(08|53(?!400)|57P|58|40(?!002)).*|25006|25P0[34]");

    /**
     * Another session holds a lock or uses the object. This is no part of {@link #mayPass}, because the connection is healthy: the
     * relay keeps sending while locked rows delay its cleanup.
     */
    private static final Pattern OF_LOCK = Pattern.compile("55P03|55006");

    /** A pooler has moved the connection to a session with other prepared statements. */
    private static final Pattern OF_POOLER = Pattern.compile("26000|42P05");

    /** A refused login, or a missing database. These need an operator, but no entry causes them. */
    private static final Pattern OF_LOGIN = Pattern.compile("28...|3D000");

    private JdbcOutage() {}

    /** Returns whether the connection or the server has failed, so that the same statement may succeed later. */
    public static boolean mayPass(SQLException failure) {
        return has(failure, PASSING)
                || failure instanceof SQLTransientConnectionException
                || failure instanceof SQLNonTransientConnectionException
                || failure instanceof SQLRecoverableException;
    }

    /** The reason has no message of an exception, which may quote an entry. */
    static Optional<String> reasonIn(Throwable failure) {
        // A transaction manager reports the failure of a commit as a suppressed exception.
        List<SQLException> all = Causes.of(failure)
                .flatMap(cause -> Stream.concat(
                        Stream.of(cause), Stream.of(cause.getSuppressed()).flatMap(Causes::of)))
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast)
                .toList();
        boolean isOfPool = all.stream().allMatch(JdbcOutage::isOfPool);
        return all.stream()
                .filter(one -> isOfPool
                        || mayPass(one)
                        || has(one, OF_LOCK)
                        || remedy(one).isPresent()
                        || isOfLogin(one))
                .findFirst()
                .map(one -> "the database is unavailable ("
                        + (one.getSQLState() == null ? "no connection" : "SQL state " + one.getSQLState()) + ")"
                        + remedy(one).map(text -> "; " + text).orElse(""));
    }

    /** Returns what to change if the setup of a pool or a pooler has caused the failure, so that waiting does not help. */
    public static Optional<String> remedy(SQLException failure) {
        String message = String.valueOf(failure.getMessage());
        if (has(failure, OF_POOLER) || "08P01".equals(failure.getSQLState()) && message.contains("bind message")) {
            return Optional.of(
                    "behind a pooler, set prepareThreshold=0 in the JDBC URL, or PgBouncer's max_prepared_statements above 0");
        }
        return message.contains("Connection acquired without transaction")
                ? Optional.of(
                        "the library also needs connections outside of transactions, so set the pool's transaction-requirement to off or warn")
                : Optional.empty();
    }

    /** PostgreSQL has no state of its own for a database that is closed for maintenance. */
    private static boolean isOfLogin(SQLException failure) {
        return has(failure, OF_LOGIN)
                || "55000".equals(failure.getSQLState())
                        && String.valueOf(failure.getMessage()).startsWith("FATAL");
    }

    /** A database gives a state or a code. Many pools give only a text. */
    private static boolean isOfPool(SQLException failure) {
        return failure.getSQLState() == null
                && failure.getErrorCode() == 0
                && String.valueOf(failure.getMessage()).matches("(?is).*(connection|pool|timeout|timed out).*");
    }

    private static boolean has(SQLException failure, Pattern states) {
        return states.matcher(String.valueOf(failure.getSQLState())).matches();
    }
}
