package io.replicatedlog.postgres.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.LastEntryColumn;
import io.replicatedlog.postgres.RowSecurity;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.syntax.Erasure;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * The statements of a mirror. Each one changes the rows and moves the state, and does neither if the state is not where the caller
 * has seen it. Text from the log is only ever a parameter. Not thread-safe.
 */
final class MirrorTable {

    static final String COLUMNS = "log_offset, stream, at, writer, data, message, bytes";

    private static final String IS_UNMOVED = " WHERE streams = ? AND log_id = ? AND next_offset = ?";

    /** Above each character of a stream's name. */
    static final String HIGHEST = "\u007f";

    private final Database database;
    private final Schema schema;
    private final String parser;
    private final LastEntryColumn lastEntry = new LastEntryColumn();

    /** @param streams empty before the first run */
    record State(String streams, Bookmark next) {

        State at(long offset) {
            return new State(streams, next.at(offset).withLastEntry(next.lastEntry()));
        }

        /** The same position, in the log of a page. */
        State in(FeedPage page) {
            return new State(streams, page.next().at(next.offset()).withLastEntry(next.lastEntry()));
        }

        /** The same position, with the last entry of a page. */
        State having(FeedPage page) {
            return new State(streams, next.withLastEntry(page.next().lastEntry()));
        }
    }

    /** @param functions the schema that has the functions */
    MirrorTable(Database database, Schema schema, Schema functions) {
        this.database = database;
        this.schema = schema;
        this.parser = functions.sql("${table_json}");
    }

    void require() throws SQLException {
        schema.require(
                database,
                "SELECT " + COLUMNS + ", streams, log_id, next_offset, " + parser
                        + "('{}') FROM ${table}, ${table_state} LIMIT 0");
        String encoding = database.one("SHOW server_encoding", row -> row.getString(1));
        if (!"UTF8".equals(encoding)) {
            throw schema.wrong(
                    "its database has the encoding " + encoding + ", and only UTF8 can hold every message", null);
        }
    }

    State state() throws SQLException {
        return database.one(
                schema.sql(
                        "SELECT streams, log_id, next_offset, " + LastEntryColumn.SELECTED + " FROM ${table_state} s"),
                row -> new State(
                        row.getString(1),
                        lastEntry.read(new Bookmark(row.getString(2), row.getLong(3)), row.getString(4))));
    }

    boolean isMigrated() throws SQLException {
        state();
        return lastEntry.exists();
    }

    /** @return false if the state was not {@code old} */
    boolean replace(State old, State state) throws SQLException {
        long changed = database.update(
                schema.sql("UPDATE ${table_state} SET streams = ?, log_id = ?, next_offset = ?, "
                        + lastEntry.assignment() + IS_UNMOVED),
                state.streams(),
                state.next().logId(),
                state.next().offset(),
                LastEntryColumn.value(state.next()),
                old.streams(),
                old.next().logId(),
                old.next().offset());
        lastEntry.stored(state.next());
        return changed > 0;
    }

    /** @return false if the state was not {@code from} */
    boolean insert(State from, long until, List<Entry> entries) throws SQLException {
        lastEntry.stored(from.next());
        return database.one(
                schema.sql("WITH moved AS (UPDATE ${table_state} SET next_offset = ?, " + lastEntry.assignment()
                        + IS_UNMOVED + " RETURNING true), stored AS (INSERT INTO ${table} (" + COLUMNS + ")"
                        + """
                         SELECT log_offset, stream, timestamptz 'epoch' + ms * interval '1 ms', nullif(writer, ''),
                            CASE WHEN hex = '' THEN data END, CASE WHEN hex <> '' OR data IS NULL THEN message END,
                            decode(nullif(hex, ''), 'hex')
                        FROM (SELECT ?::text[] AS texts FROM moved) page,
                            unnest(?::bigint[], ?::text[], ?::bigint[], ?::text[], ?::text[], texts, %s(texts))
                                AS entry (log_offset, stream, ms, writer, hex, message, data))
                        SELECT count(*) FROM moved""".formatted(parser)),
                row -> row.getInt(1) > 0,
                until,
                LastEntryColumn.value(from.next()),
                from.streams(),
                from.next().logId(),
                from.next().offset(),
                entries.stream().map(entry -> storable(entry.message())).toArray(String[]::new),
                entries.stream().mapToLong(Entry::offset).toArray(),
                entries.stream().map(Entry::stream).toArray(String[]::new),
                entries.stream().mapToLong(Entry::timestamp).toArray(),
                entries.stream().map(entry -> storable(entry.by())).toArray(String[]::new),
                entries.stream().map(entry -> hexIfUnstorable(entry.message())).toArray(String[]::new));
    }

    /** Returns the entries that have no row. It asks even for none, so that a long search does not look like a hung transaction. */
    List<Entry> missing(List<Entry> entries) throws SQLException {
        Set<Long> present = Set.copyOf(database.query(
                schema.sql("SELECT log_offset FROM ${table} WHERE log_offset BETWEEN ? AND ?"),
                row -> row.getLong(1),
                entries.isEmpty() ? 0 : entries.getFirst().offset(),
                entries.isEmpty() ? -1 : entries.getLast().offset()));
        return entries.stream()
                .filter(entry -> !present.contains(entry.offset()))
                .toList();
    }

    /** Leaves the state to the caller's transaction. @return the number of rows */
    long deleteFrom(long offset) throws SQLException {
        RowSecurity.check(database, schema);
        return database.update(schema.sql("DELETE FROM ${table} WHERE log_offset >= ?"), offset);
    }

    /** No text of PostgreSQL can have U+0000. */
    private static String storable(String text) {
        return text.replace('\0', '\uFFFD');
    }

    private static String hexIfUnstorable(String text) {
        return text.indexOf('\0') < 0 ? "" : HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    /**
     * Deletes some of the rows that an erasure selects. The last portion moves the state.
     *
     * @return the number of rows; -1 if the state was not {@code from}
     */
    long erase(State from, long until, Erasure erasure, int most) throws SQLException {
        RowSecurity.check(database, schema); // unlike an insert, a delete would succeed
        lastEntry.stored(from.next());
        String lowest = erasure.pattern().start();
        return database.one(
                schema.sql("""
                        WITH chosen AS (SELECT ARRAY(
                            SELECT log_offset FROM ${table} WHERE stream BETWEEN ? AND ? AND log_offset >= ? AND log_offset < ? LIMIT ?) AS offsets),
                        moved AS (
                            UPDATE ${table_state} SET next_offset = CASE WHEN cardinality(offsets) < ? THEN ? ELSE next_offset END, %s
                            FROM chosen %s RETURNING offsets),
                        gone AS (DELETE FROM ${table} WHERE log_offset = ANY ((SELECT offsets FROM moved)::bigint[]))
                        SELECT coalesce((SELECT cardinality(offsets) FROM moved), -1)""".formatted(lastEntry.assignment(), IS_UNMOVED)),
                row -> row.getLong(1),
                lowest,
                erasure.pattern().isPrefix() || erasure.isOfOneEntry() ? lowest + HIGHEST : lowest,
                erasure.isOfOneEntry() ? erasure.before() - 1 : 0,
                erasure.before(),
                most,
                most,
                until,
                LastEntryColumn.value(from.next()),
                from.streams(),
                from.next().logId(),
                from.next().offset());
    }
}
