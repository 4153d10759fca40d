package io.replicatedlog.postgres.outbox;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Portions;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.outbox.OutboxTable.Batch;
import io.replicatedlog.postgres.outbox.OutboxTable.Row;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Carries out erasures, and deletes old rows, one portion at a time. A delete that fails stops no sending. Not thread-safe. */
final class Deletions {
    private static final int MAX_ERASURES = 20;

    private static final String REMEDY =
            ". Give a foreign key ON DELETE CASCADE or SET NULL, end the transaction that locks the rows, or raise statement_timeout";

    private final LogClient log;
    private final Database database;
    private final OutboxTable table;
    private final Refusals refusals;
    private final Receipts receipts;
    private final Consumer<String> notes;
    private final Portions erased = new Portions();
    private final Portions old = new Portions();

    /** The erasures that the log {@link #loggedIn} has, and whose rows are not deleted yet. Each further attempt would append them again. */
    private final Set<Row> logged = new HashSet<>();

    private String loggedIn = "";

    /** The reason why old rows stay; empty if the last attempt has succeeded. */
    private Optional<String> failure = Optional.empty();

    interface Receipts {
        void passPresentEnd() throws SQLException;
    }

    Deletions(
            LogClient log,
            Database database,
            OutboxTable table,
            Refusals refusals,
            Receipts receipts,
            Consumer<String> notes) {
        this.receipts = receipts;
        this.log = log;
        this.database = database;
        this.table = table;
        this.refusals = refusals;
        this.notes = notes;
    }

    /** @return true if erasures may be left */
    boolean eraseSome() throws SQLException {
        Batch due = table.erasures(false, MAX_ERASURES);
        erase(due);
        return !due.rows().isEmpty();
    }

    /** @return true if an erasure that had failed is done now */
    boolean retryOne() throws SQLException {
        return erase(table.erasures(true, 1));
    }

    /** Each erasure has an upper offset, so it may come late, or twice. @return true if one is done */
    private boolean erase(Batch erasures) throws SQLException {
        String logId = erasures.state().next().logId();
        if (!logId.equals(loggedIn)) {
            forgetLog();
            loggedIn = logId;
        }
        boolean isDone = false;
        for (Row row : appendToLog(erasures)) {
            try {
                if (erased.delete(database, most -> table.deleteErased(row, logId, most))) {
                    break;
                }
                logged.remove(row);
                isDone = true;
            } catch (SQLException e) {
                String cause = "Cannot delete the erased rows of " + row.stream() + ": " + explain(e);
                if (!table.refuse(Map.of(row, cause)).isEmpty()) {
                    notes.accept(cause);
                }
            }
        }
        return isDone;
    }

    /**
     * An erasure counts as done only once the state has passed it. So a restored log that accepts the state has all those erasures.
     *
     * @return the erasures that the log has
     */
    private List<Row> appendToLog(Batch erasures) throws SQLException {
        Bookmark next = erasures.state().next();
        int known = logged.size();
        for (Row row : erasures.rows()) {
            // After a restore, a consumer keeps its copy of a later event only if the log has that event again.
            if (table.hasBacklogBefore(row)) {
                break;
            }
            try {
                if (!logged.contains(row)) {
                    Work.answer(log.eraseBefore(
                            row.stream(), next.at(row.offset()).withLastEntry(next.lastEntry()), row.message()));
                    logged.add(row);
                }
            } catch (RefusedException e) {
                refusals.requireOfRow(e);
                refusals.mark(Map.of(row, e.getMessage()));
            }
        }
        if (logged.size() > known) {
            receipts.passPresentEnd();
        }
        return erasures.rows().stream().filter(logged::contains).toList();
    }

    /** The log may lack what it had. */
    void forgetLog() {
        logged.clear();
    }

    /** @return true if more rows may be due */
    boolean deleteOld(Duration keep, String logId) throws SQLException {
        try {
            boolean hasMore = old.delete(database, most -> table.deleteOld(keep, logId, most));
            failure = Optional.empty();
            return hasMore;
        } catch (SQLException e) {
            Optional<String> cause = Optional.of("Cannot delete the rows that are older than --keep: " + explain(e));
            cause.filter(any -> !cause.equals(failure)).ifPresent(notes);
            failure = cause;
            return false;
        }
    }

    Optional<String> failure() {
        return failure;
    }

    private static String explain(SQLException failure) throws SQLException {
        if (Database.isOutage(failure)
                || String.valueOf(failure.getSQLState()).startsWith("42")) { // a missing table or privilege
            throw failure;
        }
        return Database.cause(failure) + REMEDY;
    }
}
