package io.replicatedlog.postgres.outbox;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.outbox.Receipt.Key;
import io.replicatedlog.postgres.outbox.Receipt.Sent;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

/**
 * The statements of the relay, each a transaction of its own. In every snapshot, the rows of all receipts below the state's offset
 * are marked as sent. Not thread-safe.
 */
final class OutboxTable {

    /** The listed rows, for {@link #columns}. */
    static final String LISTED =
            "unnest(?::bigint[], ?::text[], ?::text[], ?::bigint[]) AS r (id, tag, erases, log_offset)";

    /** A batch ends with the row that reaches this size. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int MAX_DELETED_ROWS = 10_000;

    private static final String STATE = "s.outbox_id, s.name, s.log_id, s.next_offset, s.deleted_offset";
    private static final String ROW = "o.id, o.tag, o.erases, o.stream, o.message, o.log_offset";

    private final Database database;
    private final Schema schema;

    /**
     * @param name empty before the first run
     * @param deletedOffset the highest offset of a row that was deleted for its age; -1 for none
     */
    record State(String outboxId, String name, Bookmark next, long deletedOffset) {}

    /** @param offset 0 unless the row is sent */
    record Row(Key key, String stream, String message, long offset) {}

    /** Rows, and the state of the same snapshot. */
    record Batch(State state, List<Row> rows) {}

    OutboxTable(Database database, Schema schema) {
        this.database = database;
        this.schema = schema;
    }

    void require() throws SQLException {
        schema.require(
                database,
                "SELECT " + STATE + ", " + ROW
                        + ", o.sent_at, o.refusal, o.refused_at, o.place, o.erased_at, l.log_offset"
                        + " FROM ${table} o, ${table_state} s, ${table_lost} l LIMIT 0");
        if (database.query(
                        "SELECT FROM pg_trigger WHERE tgrelid = ?::regclass AND tgname = 'number_at_commit' AND tgenabled <> 'D'",
                        row -> true,
                        schema.sql("${table}"))
                .isEmpty()) {
            throw schema.wrong("its trigger number_at_commit, which keeps the order, is missing or disabled", null);
        }
    }

    State state() throws SQLException {
        return database.one(schema.sql("SELECT " + STATE + " FROM ${table_state} s"), OutboxTable::state);
    }

    /** Gives a new outbox its name and its log, unless another relay has done so. */
    void bind(String name, Bookmark start) throws SQLException {
        update(
                "UPDATE ${table_state} SET name = ?, log_id = ?, next_offset = ? WHERE name = ''",
                name,
                start.logId(),
                start.offset());
    }

    /** The first unsent rows of the streams that no refused row holds back. No cursor helps: a lower place can commit later. */
    Batch unsent(int most) throws SQLException {
        return batch("""
                SELECT * FROM (
                    SELECT *, sum(octet_length(message)) OVER (ORDER BY place) - octet_length(message) AS earlier_bytes
                    FROM (SELECT * FROM ${table} WHERE sent_at IS NULL
                            AND stream NOT IN (SELECT stream FROM ${table} WHERE refusal IS NOT NULL AND sent_at IS NULL)
                          ORDER BY place LIMIT ?) first) sized
                WHERE earlier_bytes < ?""", most, BATCH_BYTES);
    }

    /** The refused row whose last attempt is the oldest, if it is the first unsent one of its stream. */
    Batch refused() throws SQLException {
        return batch("""
                SELECT * FROM (
                    SELECT DISTINCT ON (stream) * FROM ${table} WHERE refusal IS NOT NULL AND sent_at IS NULL
                    ORDER BY stream, place) first
                ORDER BY refused_at LIMIT 1""");
    }

    /** The erasures that have a receipt, and are still to be carried out. */
    Batch erasures(boolean isRefused, int most) throws SQLException {
        return batch("""
                SELECT * FROM ${table}
                WHERE erases AND erased_at IS NULL AND log_offset IS NOT NULL AND (refusal IS NOT NULL) = ?
                ORDER BY refused_at, place LIMIT ?""", isRefused, most);
    }

    private Batch batch(String rows, Object... parameters) throws SQLException {
        List<Map.Entry<State, Optional<Row>>> found = database.queryByIndex(
                schema.sql("SELECT " + STATE + ", " + ROW + " FROM ${table_state} s LEFT JOIN (" + rows
                        + ") o ON true ORDER BY o.place"),
                row -> Map.entry(state(row), row(row)),
                parameters);
        return new Batch(
                found.stream().findFirst().orElseThrow(Database::withoutState).getKey(),
                found.stream().flatMap(one -> one.getValue().stream()).toList());
    }

    private static State state(ResultSet row) throws SQLException {
        return new State(
                row.getString("outbox_id"),
                row.getString("name"),
                new Bookmark(row.getString("log_id"), row.getLong("next_offset")),
                row.getLong("deleted_offset"));
    }

    private static Optional<Row> row(ResultSet row) throws SQLException {
        return row.getString("tag") == null
                ? Optional.empty()
                : Optional.of(new Row(
                        new Key(
                                row.getLong("id"),
                                row.getString("tag"),
                                row.getBoolean("erases") ? row.getString("stream") : ""),
                        row.getString("stream"),
                        row.getString("message"),
                        row.getLong("log_offset")));
    }

    /**
     * Marks the rows of all receipts in a range, and moves the state behind the range. Does nothing if the state is elsewhere.
     *
     * @return the offsets of the rows that the table lacks
     */
    LongSummaryStatistics mark(Bookmark from, long until, List<Sent> sent) throws SQLException {
        Object[] listed = columns(sent);
        return database
                .queryByIndex(
                        schema.sql("""
                        WITH moved AS (
                            UPDATE ${table_state} SET next_offset = ? WHERE log_id = ? AND next_offset = ? RETURNING log_id),
                        listed AS (SELECT r.*, log_id FROM moved,\s""" + LISTED + """
                        ),
                        marked AS (
                            UPDATE ${table} o SET sent_at = now(), log_offset = r.log_offset, refusal = NULL, refused_at = NULL
                            FROM listed r WHERE o.id = r.id AND o.tag = r.tag RETURNING o.id, o.tag)
                        INSERT INTO ${table_lost} (id, tag, erases, log_offset, log_id)
                        SELECT id, tag, nullif(erases, ''), log_offset, log_id FROM listed WHERE (id, tag) NOT IN (SELECT * FROM marked)
                        ON CONFLICT DO NOTHING RETURNING log_offset"""),
                        row -> row.getLong(1),
                        until,
                        from.logId(),
                        from.offset(),
                        listed[0],
                        listed[1],
                        listed[2],
                        listed[3])
                .stream()
                .mapToLong(Long::longValue)
                .summaryStatistics();
    }

    /** The parameters of {@link #LISTED}. */
    static Object[] columns(List<Sent> sent) {
        return new Object[] {
            sent.stream().mapToLong(one -> one.row().id()).toArray(),
            sent.stream().map(one -> one.row().tag()).toArray(String[]::new),
            sent.stream().map(one -> one.row().erased()).toArray(String[]::new),
            sent.stream().mapToLong(Sent::offset).toArray()
        };
    }

    /** The number of unsent rows, with their lowest and highest id; empty if the state is not at this bookmark. */
    Optional<LongSummaryStatistics> unsentIds(Bookmark next) throws SQLException {
        return database
                .query(
                        schema.sql("""
                        SELECT u.* FROM ${table_state}, (SELECT count(*), min(id), max(id) FROM ${table} WHERE sent_at IS NULL) u
                        WHERE log_id = ? AND next_offset = ?"""),
                        row -> new LongSummaryStatistics(row.getLong(1), row.getLong(2), row.getLong(3), 0),
                        next.logId(),
                        next.offset())
                .stream()
                .findFirst();
    }

    /**
     * Marks a row with its cause, unless another relay has sent it meanwhile.
     *
     * @return true if the row was not marked before
     */
    boolean refuse(Row row, String cause) throws SQLException {
        return database.query(
                        schema.sql("""
                UPDATE ${table} o SET refusal = ?, refused_at = now() FROM ${table} old
                WHERE old.id = o.id AND o.id = ? AND o.tag = ? AND (o.sent_at IS NULL OR o.erases AND o.erased_at IS NULL)
                RETURNING old.refusal IS NULL"""),
                        changed -> changed.getBoolean(1),
                        cause,
                        row.key().id(),
                        row.key().tag())
                .contains(true);
    }

    long countRefused() throws SQLException {
        return database.one(
                schema.sql("SELECT count(*) FROM ${table} WHERE refusal IS NOT NULL"), row -> row.getLong(1));
    }

    /** Gives every refused row another attempt. */
    void forgetRefusals() throws SQLException {
        update("UPDATE ${table} SET refusal = NULL, refused_at = NULL WHERE refusal IS NOT NULL");
    }

    /** Deletes the rows whose entries the log has erased. */
    void erased(Row erasure, String logId) throws SQLException {
        update(
                """
                WITH done AS (
                    UPDATE ${table} SET erased_at = now(), refusal = NULL, refused_at = NULL
                    WHERE id = ? AND tag = ? AND log_offset = ? AND EXISTS (SELECT FROM ${table_state} WHERE log_id = ? FOR SHARE)
                    RETURNING true)
                DELETE FROM ${table}
                WHERE stream = ? AND sent_at IS NOT NULL AND NOT erases AND coalesce(log_offset, -1) < ? AND EXISTS (SELECT FROM done)""",
                erasure.key().id(),
                erasure.key().tag(),
                erasure.offset(),
                logId,
                erasure.stream(),
                erasure.offset());
    }

    /** @return true if more rows may be due */
    boolean deleteOld(Duration keep, String logId) throws SQLException {
        return MAX_DELETED_ROWS
                == database.one(schema.sql("""
                        WITH gone AS (
                            DELETE FROM ${table} WHERE sent_at IS NOT NULL AND id = ANY (ARRAY(
                                SELECT id FROM ${table}
                                WHERE sent_at < now() - ? * interval '1 ms' AND NOT (erases AND erased_at IS NULL)
                                    AND EXISTS (SELECT FROM ${table_state} WHERE log_id = ? FOR NO KEY UPDATE)
                                ORDER BY sent_at LIMIT ?))
                            RETURNING log_offset),
                        noted AS (
                            UPDATE ${table_state} SET deleted_offset = (SELECT max(log_offset) FROM gone)
                            WHERE deleted_offset < (SELECT max(log_offset) FROM gone))
                        SELECT count(*) FROM gone"""), row -> row.getInt(1), keep.toMillis(), logId, MAX_DELETED_ROWS);
    }

    private void update(String sql, Object... parameters) throws SQLException {
        database.update(schema.sql(sql), parameters);
    }
}
