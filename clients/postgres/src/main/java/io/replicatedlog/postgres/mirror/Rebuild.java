package io.replicatedlog.postgres.mirror;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.function.Predicate;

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

    /**
     * An operator's request for a rebuild.
     *
     * @param isDryRun true to count the differences, and change nothing
     * @param confirms receives a question before rows are deleted
     */
    public record Order(Trimmed trimmed, boolean isDryRun, Predicate<String> confirms) {}

    private static final Schema COPY = new Schema("mirror", "pg_temp.rebuilt");

    private final Feed feed;
    private final Database database;
    private final Schema schema;
    private final Mirror.Settings settings;
    private final Copying copying;
    private final MirrorTable copy;

    private final MirrorTable table;

    private Differences differences;

    Rebuild(Feed feed, Database database, Schema schema, MirrorTable table, Mirror.Settings settings) {
        this.table = table;
        this.feed = feed;
        this.database = database;
        this.schema = schema;
        this.settings = settings;
        this.copy = new MirrorTable(database, COPY, schema);
        this.copying = new Copying(feed, database, copy, settings);
    }

    void run(Order order, Consumer<String> notes) throws SQLException {
        boolean isDone = database.inTransaction(() -> {
            begin(order.trimmed());
            catchUp();
            if (!mayTakeOver(order, notes)) {
                return false;
            }
            // A running instance may have applied a later erasure. With the lock it stands still, and the copy passes
            // it.
            database.limitPauses();
            database.query(schema.sql("SELECT FROM ${table_state} FOR UPDATE"), row -> true);
            catchUp();
            differences = Differences.find(database, schema);
            Differences.apply(database, schema);
            return table.replace(table.state(), copy.state());
        });
        if (isDone) {
            notes.accept("Rebuilt " + schema.table() + ": deleted " + differences.deleted() + " rows, and inserted "
                    + differences.inserted()
                    + (differences.moved() == 0
                            ? ""
                            : "; updated " + differences.moved() + " rows whose events were sent again"));
        }
    }

    /** Shows the effect, while no lock is held. */
    private boolean mayTakeOver(Order order, Consumer<String> notes) throws SQLException {
        Differences planned = Differences.find(database, schema);
        String before = table.state().streams();
        String effect = "The rebuild of " + schema.table()
                + (before.isEmpty() || before.equals(settings.streams())
                        ? ""
                        : " changes its streams from " + before + " to " + settings.streams() + ", and")
                + " would delete " + planned.deleted() + " of " + planned.rows() + " rows, update " + planned.moved()
                + ", and insert " + planned.inserted();
        if (order.isDryRun()) {
            notes.accept(effect + "; nothing was changed");
            return false;
        }
        if (planned.deleted() > 0 && !order.confirms().test(effect + ". Continue?")) {
            throw new OperatorNeededException("Not confirmed; nothing was changed");
        }
        return true;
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
                CREATE TEMPORARY TABLE rebuilt_state (streams text, log_id text, next_offset bigint, last_entry text) ON COMMIT DROP"""));
        database.update(
                "INSERT INTO pg_temp.rebuilt_state VALUES (?, ?, ?, '')",
                settings.streams(),
                end.next().logId(),
                start);
        if (trimmed == Trimmed.KEEP) {
            // A row of another stream would stay for ever, because its erasures no longer arrive.
            StreamPattern streams = StreamPattern.of(settings.streams());
            String lowest = streams.start();
            database.update(
                    schema.sql(
                            "INSERT INTO pg_temp.rebuilt SELECT " + MirrorTable.COLUMNS
                                    + " FROM ${table} WHERE log_offset < ? AND stream BETWEEN ? AND ? AND (stream ^@ ANY (?::text[])) = ?"),
                    start,
                    lowest,
                    streams.isPrefix() ? lowest + MirrorTable.HIGHEST : lowest,
                    StreamName.OF_CONSUMERS.toArray(String[]::new),
                    StreamName.isOfConsumer(lowest));
        }
    }

    /** Ends at the log's present end, so that writers cannot keep it from ending. */
    private void catchUp() throws SQLException {
        Bookmark end = answer(feed.readEnd(Level.LINEARIZABLE)).next();
        Copying.Progress progress = new Copying.Progress(copy.state(), false, true);
        while (progress.hasMore() && progress.state().next().offset() < end.offset()) {
            progress = copying.step(progress.state(), false);
        }
    }
}
