package io.replicatedlog.postgres.outbox;

import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.syntax.Age;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides how long sent rows stay. A relay that is given a period stores it, so that a relay without one deletes nothing sooner.
 * Tables from before release 0.12.0 lack the column until they are migrated.
 */
final class KeepPeriod {

    private static final Age DEFAULT = Age.of("7d");

    private final Database database;
    private final Schema schema;
    private final Optional<Age> given;
    private final boolean isOnce;

    /** @param isOnce true for a single run, which may stand in for a service with any period */
    KeepPeriod(Database database, Schema schema, Optional<Age> given, boolean isOnce) {
        this.database = database;
        this.schema = schema;
        this.given = given;
        this.isOnce = isOnce;
    }

    /** Stores this relay's period, or warns of the consequences if it cannot. */
    void store(Consumer<String> warnings) throws SQLException {
        Optional<String> column = column();
        Optional<Age> stored = column.flatMap(Age::parse);
        Optional<Age> period = period(stored);
        String migration = "run the SQL of: " + schema.migrationCommand();
        if (period.isEmpty()) {
            warnings.accept("Deleting no old rows, because the table " + schema.table()
                    + " has not stored how long they stay. Add --keep"
                    + (column.isPresent() ? " once" : ". To store that period, first " + migration));
        } else if (column.isEmpty()) {
            given.filter(KeepPeriod::isLong)
                    .ifPresent(age -> warnings.accept("The table " + schema.table() + " cannot store the period " + age
                            + ", so another relay without it would delete sent rows after " + DEFAULT
                            + ". To prevent that, " + migration));
        } else if (stored.isEmpty() || given.isPresent() && !given.equals(stored)) {
            database.update(
                    schema.sql("UPDATE ${table_state} SET keep = ? WHERE keep = ?"),
                    period.get().text(),
                    column.get());
        }
    }

    /** Empty if no row may be deleted for its age. Asks the database, because another relay may have raised the period. */
    Optional<Duration> current() throws SQLException {
        return period(column().flatMap(Age::parse)).map(Age::duration);
    }

    /** A stored period never shortens the default, because it may stem from a single cleanup. */
    private Optional<Age> period(Optional<Age> stored) {
        return given.or(() -> stored.filter(KeepPeriod::isLong))
                .or(() -> isOnce && stored.isEmpty() ? Optional.empty() : Optional.of(DEFAULT));
    }

    private static boolean isLong(Age age) {
        return age.ms() > DEFAULT.ms();
    }

    /** Empty if the table lacks the column. */
    private Optional<String> column() throws SQLException {
        return database.one(
                schema.sql("SELECT to_jsonb(s) ->> 'keep' FROM ${table_state} s"),
                row -> Optional.ofNullable(row.getString(1)));
    }
}
