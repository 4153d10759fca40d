package io.replicatedlog.postgres.mirror;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.LostRange;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.RowSecurity;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps a table equal to the unerased entries below its position. The position is in the same database, and moves by compare-and-set
 * with the rows. So a restored database continues at the right place, and any number of instances may run. Not thread-safe.
 */
public final class Mirror implements Work {

    private final Feed feed;
    private final Database database;
    private final Schema schema;
    private final Settings settings;
    private final Consumer<String> notes;
    private final MirrorTable table;
    private final Copying copying;
    private final Report report;

    /** As last seen in the database. */
    private Optional<State> known = Optional.empty();

    /**
     * @param streams a name, or a prefix and {@code *}
     * @param consumer the name under which the mirror shows itself
     * @param rebuild empty for none
     * @param waits false to end at the end of the log
     */
    public record Settings(String streams, String consumer, Optional<Rebuild.Order> rebuild, boolean waits) {}

    public Mirror(LogClient log, Database database, Schema schema, Settings settings, Consumer<String> notes) {
        this.feed = log.feed(settings.streams()).withErasures();
        this.database = database;
        this.schema = schema;
        this.settings = settings;
        this.notes = notes;
        this.table = new MirrorTable(database, schema, schema);
        this.copying = new Copying(feed, database, table, settings);
        this.report = new Report(log, settings.consumer(), notes);
    }

    @Override
    public void requireTables() throws SQLException {
        table.require();
    }

    @Override
    public void inspect(boolean mayBegin, Consumer<String> warnings) throws SQLException {
        RowSecurity.check(database, schema);
        if (mayBegin && schema.begin(database, "true")) {
            notes.accept("The table " + schema.table() + " had no state, and begins as a new mirror");
        }
        if (!table.isMigrated()) {
            warnings.accept("The table " + schema.table()
                    + " is of release 0.6.0. Its wait function needs the table in the search_path, and ignores log_id beside id. A stopped mirror can miss a revert of the log. Run the SQL of: "
                    + schema.migrationCommand());
        }
        report.setPlace(database.one("SELECT " + schema.place(database), row -> row.getString(1)));
    }

    @Override
    public void start() throws SQLException {
        answer(feed.readEnd(Level.LINEARIZABLE));
        if (settings.rebuild().isPresent()) {
            new Rebuild(feed, database, schema, table, settings)
                    .run(settings.rebuild().orElseThrow(), notes);
        }
    }

    @Override
    public boolean step() throws SQLException {
        if (settings.rebuild().filter(Rebuild.Order::isDryRun).isPresent()) {
            return false;
        }
        State state = table.state();
        if (state.streams().isEmpty()) {
            bind(state);
            return true;
        }
        if (!state.streams().equals(settings.streams())) {
            throw new OperatorNeededException("The table " + schema.table() + " mirrors " + state.streams() + ", not "
                    + settings.streams() + ". To change that, add --rebuild");
        }
        known = Optional.of(state);
        Copying.Progress progress = copy(state);
        known = Optional.of(progress.state());
        if (!progress.state().next().logId().equals(state.next().logId())
                || progress.state().next().offset() < state.next().offset()) {
            report.outdated();
        }
        report.working(progress);
        return progress.hasMore();
    }

    private void bind(State empty) throws SQLException {
        FeedPage first = answer(feed.read(Bookmark.START, 1, Level.LINEARIZABLE));
        State state = new State(settings.streams(), new Bookmark(first.next().logId(), first.start()));
        if (table.replace(empty, state) && first.trimmed()) {
            notes.accept("The log has trimmed its entries below offset " + first.start() + ", so " + schema.table()
                    + " begins there");
        }
    }

    /** Another instance may have moved the state meanwhile, as a rebuild does. */
    private Copying.Progress copy(State state) throws SQLException {
        try {
            return copying.step(state, settings.waits());
        } catch (RefusedException e) {
            if (!table.state().equals(state)) {
                return new Copying.Progress(state, false, true);
            }
            if (e instanceof LogReplacedException) {
                LostRange lost = LostRange.below(state.next(), feed).orElseThrow(() -> replaced(state.next(), e));
                new Repair(feed, database, table, settings).run(state, lost, notes);
                return new Copying.Progress(table.state(), true, true);
            }
            throw trimmed(state.next(), e.start().orElseThrow(() -> e), e);
        }
    }

    /** @param cause {@code null} for none */
    static OperatorNeededException trimmed(Bookmark position, long start, Throwable cause) {
        return new OperatorNeededException(
                "The table is at offset " + position.offset() + ", and the log is trimmed up to " + start
                        + ". The table may lack entries and erasures from between. To go on without them, add --rebuild --trimmed keep",
                cause);
    }

    /** @param cause {@code null} for none */
    static OperatorNeededException replaced(Bookmark position, Throwable cause) {
        return new OperatorNeededException(
                "The log was restored, reverted or replaced. The table is at offset "
                        + position.offset() + " of log "
                        + position.logId()
                        + ", and may have rows that this log lacks. Check the URL. Let each outbox send its rows again, and then add --rebuild",
                cause);
    }

    @Override
    public void finish() {
        report.ending();
    }

    @Override
    public void stopping() {
        report.ending();
    }

    /** A step waits at the node. */
    @Override
    public long idleMs() {
        return 0;
    }

    @Override
    public void failed(Exception failure, String cause) {
        if (failure instanceof SQLException sql && known.isPresent()) {
            copying.takeFailing()
                    .ifPresentOrElse(
                            entry ->
                                    report.failing(known.get().at(entry.offset()), entry.offset(), Database.cause(sql)),
                            () -> report.waiting(known.get(), cause));
        }
    }
}
