package io.replicatedlog.postgres.outbox;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.LostRange;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.outbox.OutboxTable.State;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves an outbox to a log that rejects its state, in one transaction. If the log names the {@link LostRange}, the outbox goes back to the
 * fork. Otherwise it compares all receipts, and a row then counts as sent only if that log has its receipt, or has trimmed it. Serves one attempt.
 */
final class RestoredLog {

    private final Database database;
    private final Schema schema;
    private final OutboxTable table;
    private final Feed receipts;
    private final State state;

    /** The last page that was read. */
    private FeedPage page;

    /** The offset of the newest receipt that the log has from its backup; -1 for none. */
    private long inherited = -1;

    /** The offset of the newest receipt that this log has from the outbox's last one; -1 for none. All before it is the same in both logs. */
    private long shared = -1;

    /** The offset of the newest erased receipt; -1 for none. */
    private long erased = -1;

    private long resent;
    private long lost;

    /** @param receipts with the erased ones */
    RestoredLog(Database database, Schema schema, OutboxTable table, Feed receipts, State state) {
        this.table = table;
        this.database = database;
        this.schema = schema;
        this.receipts = receipts;
        this.state = state;
    }

    /**
     * Does nothing if another relay is faster.
     *
     * @param isAccepted whether an operator has decided to send the rows in doubt again
     */
    void adopt(boolean isAccepted, Consumer<String> notes) throws SQLException {
        Optional<LostRange> range = LostRange.below(state.next(), receipts);
        if (range.isPresent()) {
            goBack(range.get(), isAccepted, notes);
        } else if (isReplaced()
                && database.inTransaction(() -> {
                    readReceipts();
                    return compare(isAccepted);
                })) {
            table.moved(page.next());
            notes.accept((isReverted()
                            ? "The log was replaced by an older state, as after a revert of disks"
                            : "The log was restored or replaced: it is now "
                                    + page.next().logId())
                    + ". Sending " + resent
                    + " rows again, because it has no receipt of them"
                    + (lost == 0
                            ? ""
                            : ". It has " + lost + " rows that the database lacks; see " + schema.table() + "_lost"));
        }
    }

    /** A fork never splits an append, so a row below it has its receipt. The relay reads the newer receipts as it always does. */
    private void goBack(LostRange range, boolean isAccepted, Consumer<String> notes) throws SQLException {
        long fork = range.fork().offset();
        boolean isDone = database.inTransaction(() -> {
            Optional<Long> deleted = lockState();
            if (deleted.isEmpty()) {
                return false;
            }
            if (deleted.get() >= fork && !isAccepted) {
                throw new OperatorNeededException(range + ". They include rows up to offset " + deleted.get()
                        + ", and --keep has deleted them. Only a newer backup has them. To send the remaining rows, add --resend "
                        + state.next().offset());
            }
            if (!range.isEmpty()) {
                resend("log_offset >= ?", fork);
            }
            table.moveTo(range.fork(), fork - 1);
            return true;
        });
        if (isDone) {
            table.moved(range.fork());
            if (!range.isEmpty()) {
                notes.accept(range + ". Sending " + resent + " rows again");
            }
        }
    }

    /** @return the highest offset of a deleted row; empty if another relay has moved the state already */
    private Optional<Long> lockState() throws SQLException {
        database.limitPauses();
        return database
                .query(
                        schema.sql(
                                "SELECT deleted_offset FROM ${table_state} WHERE log_id = ? AND next_offset = ? FOR UPDATE"),
                        row -> row.getLong(1),
                        state.next().logId(),
                        state.next().offset())
                .stream()
                .findFirst();
    }

    /** Makes the selected rows unsent, and all erasures due. */
    private void resend(String condition, long offset) throws SQLException {
        // A recalled erasure goes first. So the rows that it has not deleted yet must not follow it.
        update("""
                UPDATE ${table} o SET log_offset = NULL FROM ${table} e
                WHERE e.erases AND e.erased_at IS NULL AND e.place = 0 AND o.stream = e.stream AND NOT o.erases AND o.log_offset < e.log_offset""");
        resent = update("UPDATE ${table} o SET sent_at = NULL, log_offset = NULL WHERE " + condition, offset);
        // An erasure follows its receipt, so the backup may end between them.
        update("UPDATE ${table} SET erased_at = NULL WHERE erases AND erased_at IS NOT NULL");
    }

    /** @return false if another relay has moved the state already */
    private boolean isReplaced() {
        try {
            return answer(receipts.read(state.next(), 1, Level.LINEARIZABLE)).committed()
                    < state.next().offset();
        } catch (LogReplacedException e) {
            return true;
        }
    }

    private boolean isReverted() {
        return page.next().logId().equals(state.next().logId());
    }

    private void readReceipts() throws SQLException {
        database.script("CREATE TEMPORARY TABLE receipted (id bigint, tag text, erases text, log_offset bigint,"
                + " event text, is_new boolean) ON COMMIT DROP");
        long lowestId = database.one(schema.sql("SELECT min(id) FROM ${table}"), row -> row.getLong(1));
        Bookmark from = Bookmark.START;
        do {
            page = answer(receipts.read(from, Relay.PAGE_RECEIPTS, Level.LINEARIZABLE));
            from = page.next();
            List<Receipt.Sent> known = new ArrayList<>();
            List<Receipt.Sent> unread = new ArrayList<>();
            page.entries().forEach(entry -> sort(entry, known, unread));
            known.removeIf(sent -> sent.row().id() < lowestId && !sent.row().erases());
            store(known, false);
            store(unread, true);
        } while (page.hasMore());
        database.script("ANALYZE receipted");
    }

    /** @param unread receives the rows of a receipt that this database has never seen */
    private void sort(FeedEvent.Entry entry, List<Receipt.Sent> known, List<Receipt.Sent> unread) {
        erased = entry.erased() ? entry.offset() : erased;
        Receipt.of(entry)
                .filter(receipt -> receipt.outboxId().equals(state.outboxId()))
                .ifPresent(receipt -> {
                    boolean isInherited = isReverted()
                            ? entry.offset() < state.next().offset()
                            : !receipt.logId().equals(entry.logId());
                    shared = isInherited && receipt.logId().equals(state.next().logId()) ? entry.offset() : shared;
                    inherited = isInherited ? entry.offset() : inherited;
                    (isInherited && entry.offset() < state.next().offset() ? known : unread)
                            .addAll(receipt.sent(entry.offset()));
                });
    }

    private void store(List<Receipt.Sent> rows, boolean isNew) throws SQLException {
        if (!rows.isEmpty()) {
            database.update(
                    "INSERT INTO receipted SELECT r.*, " + isNew + " FROM " + OutboxTable.LISTED,
                    OutboxTable.columns(rows));
        }
    }

    private boolean compare(boolean isAccepted) throws SQLException {
        Optional<Long> deleted = lockState();
        if (deleted.isEmpty()) {
            return false;
        }
        Optional<String> doubt = doubt(deleted.get());
        if (doubt.isPresent() && !isAccepted) {
            throw new OperatorNeededException("This is log " + page.next().logId()
                    + (isReverted()
                            ? ", in an older state"
                            : ", not " + state.next().logId()) + ". "
                    + doubt.get() + ". To send all rows of " + schema.table()
                    + " that have no receipt there, add --resend "
                    + state.next().offset());
        }
        // The receipts are in one order. So a log that has a later one once had those that it has trimmed or erased.
        resend(
                "log_offset >= ? AND NOT EXISTS (SELECT FROM receipted r WHERE " + OutboxTable.IS_LISTED + ")",
                inherited < 0 ? 0 : Math.max(page.start(), Math.min(shared, erased) + 1));
        update("""
                UPDATE ${table} o SET sent_at = coalesce(sent_at, now()), log_offset = r.log_offset
                FROM receipted r WHERE %s AND o.log_offset IS DISTINCT FROM r.log_offset""".formatted(OutboxTable.IS_LISTED));
        String lacking = " FROM receipted r WHERE is_new AND NOT EXISTS (SELECT FROM ${table} o WHERE "
                + OutboxTable.IS_LISTED + ")";
        lost = update(
                "INSERT INTO ${table_lost} (id, tag, erases, log_offset, log_id) SELECT id, " + OutboxTable.LOST_TAG
                        + ", nullif(erases, ''), log_offset, ?" + lacking + " ON CONFLICT DO NOTHING",
                page.next().logId());
        update(OutboxTable.RECALL + lacking + " AND erases <> ''");
        table.moveTo(page.next(), inherited);
        return true;
    }

    private Optional<String> doubt(long deletedOffset) {
        if (erased > shared) {
            return Optional.of("Its receipts up to offset " + erased
                    + " are erased or expired. If it is a restore of the outbox's log, it has the rows up to there, and --resend would double them."
                    + " So first run: DELETE FROM " + schema.table() + " WHERE log_offset <= " + erased);
        }
        if (inherited < 0) {
            return Optional.of(
                    "It has no receipt of this outbox: it is a wrong log, its backup is older than the outbox,"
                            + " or the receipts were trimmed. Check the URL. All rows are in doubt");
        }
        return deletedOffset > inherited
                ? Optional.of("It lacks the rows that had the offsets " + (inherited + 1) + " to " + deletedOffset
                        + ", and --keep has deleted them. Only a newer backup has them")
                : Optional.empty();
    }

    private long update(String sql, Object... parameters) throws SQLException {
        return database.update(schema.sql(sql), parameters);
    }
}
