package io.replicatedlog.postgres.outbox;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.LastEntryColumn;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.outbox.Receipt.Key;
import io.replicatedlog.postgres.outbox.Receipt.Sent;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The statements of the relay, each a transaction of its own. In every snapshot, the rows of all receipts below the state's offset
 * are marked as sent. Not thread-safe.
 */
final class OutboxTable {

    /** The listed rows, for {@link #columns}. */
    static final String LISTED =
            "unnest(?::bigint[], ?::text[], ?::text[], ?::bigint[], ?::text[]) AS r (id, tag, erases, log_offset, event)";

    /** The tag of a lost row also names its event, so that the row can go once a handler has written that event again. */
    static final String LOST_TAG = "concat_ws(':', tag, nullif(event, ''))";

    /** Pairs a row {@code o} with a listed one {@code r}. An erasure that was {@linkplain #RECALL recalled} has a new id. */
    static final String IS_LISTED = "o.tag = r.tag AND (o.id = r.id OR o.erases AND o.stream = r.erases)";

    /**
     * Gives a restored database the erasures back that it has lost, from a query's tag, stream and offset. Each one ends at its original
     * offset, so later events stay. Its place is before all rows, because it deletes the earlier ones of its stream.
     */
    static final String RECALL = """
            INSERT INTO ${table} (tag, stream, log_offset, message, erases, sent_at, place, written_in) OVERRIDING SYSTEM VALUE
            SELECT tag, erases, log_offset, 'repeated after a restore of the database', true, now(), 0, '0'\s""";

    /** A batch ends with the row that reaches this size. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final String STATE = "s.outbox_id, s.name, s.log_id, s.next_offset, s.deleted_offset, s.format";
    private static final String ROW = "o.id, o.tag, o.erases, o.stream, o.message, o.log_offset";

    private final Database database;
    private final Schema schema;
    private final LastEntryColumn lastEntry = new LastEntryColumn();

    /** The expression for the place of the tables. */
    private String place;

    /**
     * @param name empty before the first run
     * @param deletedOffset the highest offset of a row that was deleted for its age; -1 for none
     */
    record State(String outboxId, String name, Bookmark next, long deletedOffset, boolean isPinned) {}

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
        place = schema.place(database);
    }

    /** @throws OperatorNeededException if the tables are pinned to another database, as for each batch */
    State state() throws SQLException {
        return database.one(schema.sql(stateQuery()), this::state);
    }

    private String stateQuery() {
        return "SELECT " + STATE + ", " + LastEntryColumn.SELECTED
                + " AS last_entry, nullif(to_jsonb(s) ->> 'pinned_to', " + place
                + ") AS other_place FROM ${table_state} s LIMIT 1";
    }

    boolean isMigrated() throws SQLException {
        return database.one(
                schema.sql("SELECT " + LastEntryColumn.SELECTED + " IS NOT NULL FROM ${table_state} s"),
                row -> row.getBoolean(1));
    }

    /**
     * Ties the tables to this database.
     *
     * @param moves true to replace an earlier pin
     * @return the place, if the pin was set
     */
    Optional<String> pin(boolean moves) throws SQLException {
        if (!isMigrated()) {
            throw new OperatorNeededException("The table " + schema.table()
                    + " cannot be pinned yet. First run the SQL of: " + schema.migrationCommand());
        }
        return database
                .query(
                        schema.sql("UPDATE ${table_state} SET format = ?, pinned_to = " + place
                                + " WHERE pinned_to = '' OR ? RETURNING pinned_to"),
                        row -> row.getString(1),
                        Schema.PINNED_FORMAT,
                        moves)
                .stream()
                .findFirst();
    }

    /** Moves the state to a restored log, within that transaction. */
    void moveTo(Bookmark next, long deletedOffset) throws SQLException {
        update(
                "UPDATE ${table_state} SET log_id = ?, next_offset = ?, deleted_offset = least(deleted_offset, ?), "
                        + lastEntry.assignment(),
                next.logId(),
                next.offset(),
                deletedOffset,
                LastEntryColumn.value(next));
    }

    /** The transaction of {@link #moveTo} is committed. */
    void moved(Bookmark next) {
        lastEntry.stored(next);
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

    /** Returns whether the next row to send is older than an erasure's receipt. */
    boolean hasBacklogBefore(Row erasure) throws SQLException {
        return !database.queryByIndex(
                        schema.sql("""
                        SELECT FROM ${table} WHERE id = ? AND sent_at > (
                            SELECT created_at FROM ${table} WHERE sent_at IS NULL
                                AND stream NOT IN (SELECT stream FROM ${table} WHERE refusal IS NOT NULL AND sent_at IS NULL)
                            ORDER BY place LIMIT 1)"""), row -> true, erasure.key().id())
                .isEmpty();
    }

    private Batch batch(String rows, Object... parameters) throws SQLException {
        List<State> state = new ArrayList<>();
        List<Optional<Row>> found = database.queryByIndex(
                schema.sql("SELECT s.*, " + ROW + " FROM (" + stateQuery() + ") s LEFT JOIN (" + rows
                        + ") o ON true ORDER BY o.place"),
                row -> {
                    if (state.isEmpty()) {
                        state.add(state(row));
                    }
                    return row(row);
                },
                parameters);
        return new Batch(
                state.stream().findFirst().orElseThrow(Database::withoutState),
                found.stream().flatMap(Optional::stream).toList());
    }

    private State state(ResultSet row) throws SQLException {
        String pinned = row.getString("other_place");
        if (pinned != null && !pinned.isEmpty()) {
            throw new OperatorNeededException(
                    "The table " + schema.table() + " is a copy of the outbox " + pinned
                            + ", and sends nothing. If this database has replaced that one, run the command once with --move-pin."
                            + " For another stage, name that stage's log, truncate the three tables of the outbox, and add --create");
        }
        return new State(
                row.getString("outbox_id"),
                row.getString("name"),
                lastEntry.read(
                        new Bookmark(row.getString("log_id"), row.getLong("next_offset")), row.getString("last_entry")),
                row.getLong("deleted_offset"),
                row.getInt("format") == Schema.PINNED_FORMAT);
    }

    private static Optional<Row> row(ResultSet row) throws SQLException {
        return row.getString("tag") == null
                ? Optional.empty()
                : Optional.of(new Row(
                        row.getBoolean("erases")
                                ? new Key(row.getLong("id"), row.getString("tag"), row.getString("stream"), "")
                                : Key.ofMessage(
                                        row.getLong("id"),
                                        row.getString("tag"),
                                        row.getString("stream"),
                                        row.getString("message")),
                        row.getString("stream"),
                        row.getString("message"),
                        row.getLong("log_offset")));
    }

    /**
     * Marks the rows of all receipts in a range, and moves the state behind the range, also into a restored log. Does nothing if the state is elsewhere.
     *
     * @return the offsets of the rows that the table lacks
     */
    LongSummaryStatistics mark(Bookmark from, Bookmark until, List<Sent> sent) throws SQLException {
        Object[] listed = columns(sent);
        lastEntry.stored(until);
        return database
                .queryByIndex(
                        schema.sql("""
                        WITH moved AS (
                            UPDATE ${table_state} SET log_id = ?, next_offset = ?, %s WHERE log_id = ? AND next_offset = ? RETURNING log_id),
                        listed AS (SELECT r.*, log_id FROM moved, %s),
                        marked AS (
                            UPDATE ${table} o SET sent_at = now(), log_offset = r.log_offset, refusal = NULL, refused_at = NULL
                            FROM listed r WHERE o.id = r.id AND o.tag = r.tag RETURNING o.id, o.tag, r.event),
                        rewritten AS (
                            DELETE FROM ${table_lost} WHERE EXISTS (SELECT FROM marked WHERE event <> '')
                                AND (split_part(tag, ':', 2) IN (SELECT event FROM marked WHERE event <> '')) IS TRUE),
                        lacking AS (SELECT * FROM listed WHERE (id, tag) NOT IN (SELECT id, tag FROM marked)),
                        recalled AS (%s FROM lacking WHERE erases <> '')
                        INSERT INTO ${table_lost} (id, tag, erases, log_offset, log_id)
                        SELECT id, %s, nullif(erases, ''), log_offset, log_id FROM lacking
                        ON CONFLICT DO NOTHING RETURNING log_offset""".formatted(lastEntry.assignment(), LISTED, RECALL, LOST_TAG)),
                        row -> row.getLong(1),
                        until.logId(),
                        until.offset(),
                        LastEntryColumn.value(until),
                        from.logId(),
                        from.offset(),
                        listed[0],
                        listed[1],
                        listed[2],
                        listed[3],
                        listed[4])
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
            sent.stream().mapToLong(Sent::offset).toArray(),
            sent.stream().map(one -> one.row().event()).toArray(String[]::new)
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
     * Marks rows with their causes, unless another relay has sent them meanwhile.
     *
     * @return the ids of the rows that were not marked before
     */
    Set<Long> refuse(Map<Row, String> causes) throws SQLException {
        return Set.copyOf(database.queryByIndex(
                schema.sql("""
                        WITH marked AS (
                            UPDATE ${table} o SET refusal = r.cause, refused_at = now()
                            FROM unnest(?::bigint[], ?::text[], ?::text[]) AS r (id, tag, cause), ${table} earlier
                            WHERE o.id = r.id AND o.tag = r.tag AND earlier.id = r.id AND (o.sent_at IS NULL OR o.erases AND o.erased_at IS NULL)
                            RETURNING o.id, earlier.refusal)
                        SELECT id FROM marked WHERE refusal IS NULL"""),
                row -> row.getLong(1),
                causes.keySet().stream().mapToLong(row -> row.key().id()).toArray(),
                causes.keySet().stream().map(row -> row.key().tag()).toArray(String[]::new),
                causes.values().toArray(String[]::new)));
    }

    long countLost() throws SQLException {
        return count("${table_lost}");
    }

    /** Unsent rows and unfinished erasures. Without statistics, a condition on the refusal alone would read the whole table. */
    long countRefused() throws SQLException {
        return count("""
                (SELECT id FROM ${table} WHERE refusal IS NOT NULL AND sent_at IS NULL
                UNION SELECT id FROM ${table} WHERE refusal IS NOT NULL AND erases AND erased_at IS NULL) refused""");
    }

    private long count(String rows) throws SQLException {
        return database.queryByIndex(schema.sql("SELECT count(*) FROM " + rows), row -> row.getLong(1))
                .get(0);
    }

    /** Gives every refused row another attempt. */
    void forgetRefusals() throws SQLException {
        update("UPDATE ${table} SET refusal = NULL, refused_at = NULL WHERE refusal IS NOT NULL");
    }

    /**
     * Deletes some of the rows whose entries the log has erased. The last portion marks the erasure as done.
     *
     * @return their number
     */
    long deleteErased(Row erasure, String logId, int most) throws SQLException {
        return database.queryUnlessLocked(
                        schema.sql("""
                        WITH chosen AS (SELECT ARRAY(
                            SELECT id FROM ${table}
                            WHERE stream = ? AND sent_at IS NOT NULL AND NOT erases AND coalesce(log_offset, -1) < ? LIMIT ?) AS ids),
                        done AS (
                            UPDATE ${table} SET erased_at = CASE WHEN cardinality(ids) < ? THEN now() END, refusal = NULL, refused_at = NULL FROM chosen
                            WHERE id = ? AND tag = ? AND log_offset = ? AND EXISTS (SELECT FROM ${table_state} WHERE log_id = ? FOR SHARE)
                            RETURNING ids),
                        gone AS (DELETE FROM ${table} WHERE id = ANY ((SELECT ids FROM done)::bigint[]))
                        SELECT (SELECT cardinality(ids) FROM done)"""),
                        row -> row.getLong(1),
                        erasure.stream(),
                        erasure.offset(),
                        most,
                        most,
                        erasure.key().id(),
                        erasure.key().tag(),
                        erasure.offset(),
                        logId)
                .get(0);
    }

    /** @return the number of rows */
    long deleteOld(Duration keep, String logId, int most) throws SQLException {
        return database.queryUnlessLocked(schema.sql("""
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
                        SELECT count(*) FROM gone"""), row -> row.getLong(1), keep.toMillis(), logId, most)
                .get(0);
    }

    private void update(String sql, Object... parameters) throws SQLException {
        database.update(schema.sql(sql), parameters);
    }
}
