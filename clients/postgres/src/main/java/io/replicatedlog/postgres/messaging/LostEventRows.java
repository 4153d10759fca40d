package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * The list of a consumer's handled events that the log has lost. It is in the inbox itself, because a service may only insert there. A lost
 * event has a row whose consumer is {@code NAME/lost/CLAIM}, and its return adds one for {@code NAME/back/CLAIM} with the new entry. No
 * consumer can have such a name. These rows set {@code without_id}, because only that index finds rows by their consumer.
 */
record LostEventRows(DataSource pool, Schema schema, String consumer) {

    /**
     * The newest entry of each event with an id, after a mark and unless it is listed already. A link to a duplicate repeats the entry of
     * an older row, and the key of an erasure is that of {@link EventKeys#ofEntry}.
     */
    private static final String HANDLED = """
            SELECT event_key, log_offset, log_time FROM (
                SELECT DISTINCT ON (log_offset, log_time) * FROM ${table}
                WHERE (consumer = ? AND NOT without_id OR consumer ^@ ?) AND log_offset > ? AND log_time >= ?
                ORDER BY log_offset, log_time, handled_at) i
            WHERE right(event_key::text, 12) <> substr(encode(sha256(convert_to('entry ' || log_offset, 'UTF8')), 'hex'), 21, 12)
                AND NOT EXISTS (
                    SELECT FROM ${table} later WHERE later.event_key = i.event_key AND later.handled_at > i.handled_at
                        AND (later.consumer ^@ ? OR later.consumer ^@ ?))""";

    private static final String INSERT =
            "INSERT INTO ${table} (event_key, log_offset, log_time, without_id, consumer) ";

    /** These statements read the whole table, which may take any time. */
    List<EntryMark> handledAfter(EntryMark after, int limit) throws SQLException {
        List<EntryMark> entries = new ArrayList<>();
        try (Database database = new Database(pool)) {
            database.inTransaction(() -> entries.addAll(database.query(
                    schema.sql(HANDLED + " ORDER BY log_offset LIMIT " + limit),
                    row -> new EntryMark(row.getLong(2), row.getLong(3)),
                    parameters(after))));
        }
        return entries;
    }

    /** Adds nothing once the claim is revoked, because a successor's events would look lost. */
    void addAfter(EntryMark after, int claim) throws SQLException {
        String sql = INSERT + "SELECT h.*, true, s.consumer || '/lost/' || s.claim FROM (" + HANDLED
                + ") h, ${table_state} s WHERE s.consumer = ? AND s.claim = ? ON CONFLICT DO NOTHING";
        try (Database database = new Database(pool)) {
            database.inTransaction(() -> database.update(schema.sql(sql), parameters(after, consumer, claim)) > 0);
        }
    }

    private Object[] parameters(EntryMark after, Object... more) {
        List<Object> values =
                new ArrayList<>(List.of(consumer, back(), after.offset(), after.timestamp(), lost(), back()));
        values.addAll(List.of(more));
        return values.toArray();
    }

    /** Takes an event off the list, if it is there, in the transaction that drops its duplicate. */
    void noteReturn(Connection connection, UUID key, EntryMark entry) throws SQLException {
        JoinedStatement.query(
                connection, schema.sql(INSERT + """
                        SELECT event_key, ?, ?, true, replace(consumer, '/lost/', '/back/') FROM ${table}
                        WHERE event_key = ? AND consumer ^@ ? ON CONFLICT DO NOTHING RETURNING 1"""), row -> true, entry.offset(), entry.timestamp(), key, lost());
    }

    Optional<String> report() throws SQLException {
        try (Database database = new Database(pool)) {
            return database
                    .queryByIndex(
                            schema.sql("""
                            SELECT count(*), min(log_offset), max(log_offset) FROM ${table} l
                            WHERE without_id AND consumer BETWEEN ? AND ? AND NOT EXISTS (
                                SELECT FROM ${table} b WHERE b.event_key = l.event_key AND b.consumer = replace(l.consumer, '/lost/', '/back/'))
                            HAVING count(*) > 0"""),
                            row -> "has handled " + row.getLong(1) + " events that the log has lost, at offsets from "
                                    + row.getLong(2) + " to " + row.getLong(3)
                                    + ". Let their producers send them again, or correct your tables and run: DELETE FROM "
                                    + schema.table() + " WHERE consumer ^@ '" + lost() + "'",
                            lost(),
                            lost() + '~')
                    .stream()
                    .findFirst();
        }
    }

    private String lost() {
        return consumer + "/lost/";
    }

    private String back() {
        return consumer + "/back/";
    }
}
