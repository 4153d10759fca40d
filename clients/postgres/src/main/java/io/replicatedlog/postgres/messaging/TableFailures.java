package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import java.sql.SQLException;

/** Explains why one of the library's own statements has failed. No event is to blame, so a consumer waits and counts no attempt. */
final class TableFailures {

    /** The state of a rejection by {@link RelayCheck}. PostgreSQL does not use it. */
    static final String NO_RELAY = "42RLY";

    private TableFailures() {}

    /** Returns whether a table, a column, a function, a privilege or a relay is missing. */
    static boolean isOfSetup(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("42(?!P05)...|3F000");
    }

    /** @param kind {@code inbox} or {@code outbox} */
    static HandlerUnavailableException of(String kind, Schema schema, SQLException failure) {
        String cause = Database.cause(failure);
        if (NO_RELAY.equals(failure.getSQLState())) {
            return new HandlerUnavailableException(cause, failure);
        }
        if (!isOfSetup(failure)) {
            return new HandlerUnavailableException("the database is unavailable (" + cause + ")", failure);
        }
        String remedy = "42501".equals(failure.getSQLState())
                ? "Grant the privileges that docs/operate/outbox-and-mirror.md lists"
                : "If they are in another schema, set replicatedlog." + kind
                        + ".table=SCHEMA.TABLE. Otherwise, unless a restore is running, run the SQL of \"replicated-log "
                        + kind
                        + (kind.equals(schema.table()) ? "" : " --table " + schema.table())
                        + " --print-schema\" in a migration, or set replicatedlog." + kind + ".create=true";
        return new HandlerUnavailableException(
                "the " + kind + " cannot use its tables: " + cause + ". " + remedy, failure);
    }
}
