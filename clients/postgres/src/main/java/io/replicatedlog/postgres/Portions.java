package io.replicatedlog.postgres;

import java.sql.SQLException;

/** The number of rows that one statement deletes. It shrinks after a failure, such as a time-out, and grows again. Not thread-safe. */
public final class Portions {
    private static final int MAX_ROWS = 10_000;

    private int rows = MAX_ROWS / 10;

    /** Deletes at most a number of rows, and returns how many. */
    public interface Deletion {
        long delete(int most) throws SQLException;
    }

    /**
     * Deletes one portion.
     *
     * @return true if rows may be left
     * @throws SQLException for an outage, and if a single row cannot be deleted
     */
    public boolean delete(Database database, Deletion deletion) throws SQLException {
        int most = rows;
        try {
            boolean isFull = deletion.delete(most) == most;
            rows = isFull ? Math.min(MAX_ROWS, most + most / 2 + 1) : most;
            return isFull;
        } catch (SQLException e) {
            rows = Math.max(1, most / 8);
            if (most == 1 || Database.isOutage(e) || database.isInTransaction()) {
                throw e;
            }
            return true;
        }
    }
}
