package io.replicatedlog.postgres.mirror;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import java.sql.SQLException;
import java.util.function.Consumer;

/**
 * Reads the log again into a temporary table, and then gives the mirror only the differences. All that is one transaction. So readers
 * see the old rows until they see the new ones, views and triggers stay, and a kill leaves nothing behind. Serves one attempt.
 */
public final class Rebuild {

    /** What becomes of the rows whose entries the log has trimmed. */
    public enum Trimmed {
        REFUSE,
        KEEP,
        DROP
    }

    private static final Schema COPY = new Schema("mirror", "pg_temp.rebuilt");

    private final Feed feed;
    private final Database database;
    private final Schema schema;
    private final Mirror.Settings settings;
    private final Copying copying;
    private final MirrorTable copy;

    private long deleted;
    private long inserted;

    Rebuild(Feed feed, Database database, Schema schema, Mirror.Settings settings) {
        this.feed = feed;
        this.database = database;
        this.schema = schema;
        this.settings = settings;
        this.copy = new MirrorTable(database, COPY, schema);
        this.copying = new Copying(feed, database, copy, settings);
    }

    void run(Trimmed trimmed, Consumer<String> notes) throws SQLException {
        database.inTransaction(() -> {
            begin(trimmed);
            catchUp();
            // A running instance may have applied a later erasure. With the lock it stands still, and the copy passes
            // it.
            database.limitPauses();
            database.query(schema.sql("SELECT FROM ${table_state} FOR UPDATE"), row -> true);
            catchUp();
            takeOver();
            return true;
        });
        notes.accept("Rebuilt " + schema.table() + ": deleted " + deleted + " rows, and inserted " + inserted);
    }

    private void begin(Trimmed trimmed) throws SQLException {
        FeedPage end = answer(feed.readEnd(Level.LINEARIZABLE));
        long start = end.start();
        long older = database.one(
                schema.sql("SELECT count(*) FROM ${table} WHERE log_offset < ?"), row -> row.getLong(1), start);
        if (older > 0 && trimmed == Trimmed.REFUSE) {
            throw new OperatorNeededException(schema.table() + " has " + older + " rows below offset " + start
                    + ", which the log has trimmed, so a rebuild cannot read them again. Add --trimmed keep or --trimmed drop;"
                    + " nothing was changed");
        }
        database.script(
                schema.sql("CREATE TEMPORARY TABLE rebuilt ON COMMIT DROP AS SELECT " + MirrorTable.COLUMNS + """
                 FROM ${table} WITH NO DATA;
                CREATE INDEX ON pg_temp.rebuilt (stream, log_offset);
                CREATE INDEX ON pg_temp.rebuilt (log_offset);
                CREATE TEMPORARY TABLE rebuilt_state (streams text, log_id text, next_offset bigint) ON COMMIT DROP"""));
        database.update(
                "INSERT INTO pg_temp.rebuilt_state VALUES (?, ?, ?)",
                settings.streams(),
                end.next().logId(),
                start);
        if (trimmed == Trimmed.KEEP) {
            database.update(
                    schema.sql("INSERT INTO pg_temp.rebuilt SELECT " + MirrorTable.COLUMNS
                            + " FROM ${table} WHERE log_offset < ?"),
                    start);
        }
    }

    /** Ends at the log's present end, so that writers cannot keep it from ending. */
    private void catchUp() throws SQLException {
        Bookmark end = answer(feed.readEnd(Level.LINEARIZABLE)).next();
        State state = copy.state();
        while (state.next().offset() < end.offset()) {
            state = copying.step(state, false).state();
        }
    }

    private void takeOver() throws SQLException {
        database.script("ANALYZE pg_temp.rebuilt");
        deleted = database.update(schema.sql("""
                DELETE FROM ${table} t WHERE NOT EXISTS (
                    SELECT FROM pg_temp.rebuilt r WHERE r.log_offset = t.log_offset
                        AND (r.stream, r.at, r.writer, r.data, r.message, r.bytes)
                            IS NOT DISTINCT FROM (t.stream, t.at, t.writer, t.data, t.message, t.bytes))"""));
        inserted = database.update(schema.sql("INSERT INTO ${table} (" + MirrorTable.COLUMNS + """
                ) SELECT * FROM pg_temp.rebuilt r WHERE NOT EXISTS (SELECT FROM ${table} t WHERE t.log_offset = r.log_offset)
                ORDER BY log_offset"""));
        database.update(schema.sql(
                "UPDATE ${table_state} SET (streams, log_id, next_offset) = (SELECT * FROM pg_temp.rebuilt_state)"));
    }
}
