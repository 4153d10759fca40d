package io.replicatedlog.postgres.outbox;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.outbox.OutboxTable.State;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves an outbox to a log with another id, in one transaction. Afterwards a row counts as sent only if that log has its receipt, or
 * has trimmed it. Serves one attempt.
 */
final class RestoredLog {

    private final Database database;
    private final Schema schema;
    private final Feed receipts;
    private final State state;

    /** The last page that was read. */
    private FeedPage page;

    /** The offset of the newest receipt that the log has from its backup; -1 for none. */
    private long inherited = -1;

    private boolean hasErased;
    private long resent;
    private long lost;

    /** @param receipts with the erased ones */
    RestoredLog(Database database, Schema schema, Feed receipts, State state) {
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
        if (database.inTransaction(() -> readReceipts() && compare(isAccepted))) {
            notes.accept("The log was restored or replaced: it is now "
                    + page.next().logId() + ". Sending " + resent
                    + " rows again, because it has no receipt of them"
                    + (lost == 0
                            ? ""
                            : ". It has " + lost + " rows that the database lacks; see " + schema.table() + "_lost"));
        }
    }

    /** @return false if the log has the old id after all */
    private boolean readReceipts() throws SQLException {
        database.script("CREATE TEMPORARY TABLE receipted (id bigint, tag text, erases text, log_offset bigint,"
                + " is_new boolean) ON COMMIT DROP");
        long lowestId = database.one(schema.sql("SELECT min(id) FROM ${table}"), row -> row.getLong(1));
        Bookmark from = Bookmark.START;
        do {
            page = answer(receipts.read(from, Relay.PAGE_RECEIPTS, Level.LINEARIZABLE));
            from = page.next();
            if (from.logId().equals(state.next().logId())) {
                return false;
            }
            List<Receipt.Sent> known = new ArrayList<>();
            List<Receipt.Sent> unread = new ArrayList<>();
            page.entries().forEach(entry -> sort(entry, known, unread));
            known.removeIf(sent -> sent.row().id() < lowestId);
            store(known, false);
            store(unread, true);
        } while (page.hasMore());
        database.script("ANALYZE receipted");
        return true;
    }

    /** @param unread receives the rows of a receipt that this database has never seen */
    private void sort(FeedEvent.Entry entry, List<Receipt.Sent> known, List<Receipt.Sent> unread) {
        hasErased |= entry.erased();
        Receipt.of(entry)
                .filter(receipt -> receipt.outboxId().equals(state.outboxId()))
                .ifPresent(receipt -> {
                    boolean isInherited = !receipt.logId().equals(entry.logId());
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
        database.limitPauses();
        List<Long> deleted = database.query(
                schema.sql("SELECT deleted_offset FROM ${table_state} WHERE log_id = ? AND next_offset = ? FOR UPDATE"),
                row -> row.getLong(1),
                state.next().logId(),
                state.next().offset());
        if (deleted.isEmpty()) {
            return false;
        }
        Optional<String> doubt = doubt(deleted.get(0));
        if (doubt.isPresent() && !isAccepted) {
            throw new OperatorNeededException("This is log " + page.next().logId() + ", not "
                    + state.next().logId() + ". "
                    + doubt.get() + ". To send all rows of " + schema.table()
                    + " that have no receipt there, add --resend "
                    + state.next().offset());
        }
        // The receipts are in one order. So a log that has a later one once had those that it has trimmed.
        resent = update("""
                UPDATE ${table} o SET sent_at = NULL, log_offset = NULL, erased_at = NULL
                WHERE log_offset >= ? AND NOT EXISTS (SELECT FROM receipted r WHERE r.id = o.id AND r.tag = o.tag)""", inherited < 0 ? 0 : page.start());
        update("""
                UPDATE ${table} o SET sent_at = coalesce(sent_at, now()), log_offset = r.log_offset
                FROM receipted r WHERE r.id = o.id AND r.tag = o.tag AND o.log_offset IS DISTINCT FROM r.log_offset""");
        // An erasure follows its receipt, so the backup may end between them.
        update("UPDATE ${table} SET erased_at = NULL WHERE erases AND erased_at IS NOT NULL");
        lost = update("""
                INSERT INTO ${table_lost} (id, tag, erases, log_offset, log_id)
                SELECT id, tag, nullif(erases, ''), log_offset, ? FROM receipted r
                WHERE is_new AND NOT EXISTS (SELECT FROM ${table} o WHERE r.id = o.id AND r.tag = o.tag)
                ON CONFLICT DO NOTHING""", page.next().logId());
        update(
                "UPDATE ${table_state} SET log_id = ?, next_offset = ?, deleted_offset = least(deleted_offset, ?)",
                page.next().logId(),
                page.next().offset(),
                inherited);
        return true;
    }

    private Optional<String> doubt(long deletedOffset) {
        if (inherited < 0) {
            return Optional.of(
                    "It has no receipt of this outbox: it is a wrong log, its backup is older than the outbox,"
                            + " or the receipts were trimmed. Check the URL. All rows are in doubt");
        }
        if (hasErased) {
            return Optional.of("Some of its receipts are erased, so all rows without a receipt are in doubt");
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
