package io.replicatedlog.postgres.mirror;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.LostRange;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves a mirror back to the fork, in one transaction, and deletes the rows of the lost entries. An erasure among those entries has also
 * deleted older rows, which the log has again. The table keeps no trace of them, so the repair looks for missing rows up to the fork.
 * Serves one attempt.
 */
final class Repair {

    private final Feed feed;
    private final Database database;
    private final MirrorTable table;
    private final Mirror.Settings settings;

    private long deleted;
    private long returned;

    Repair(Feed feed, Database database, MirrorTable table, Mirror.Settings settings) {
        this.feed = feed.withPageBytes(Copying.PAGE_BYTES);
        this.database = database;
        this.table = table;
        this.settings = settings;
    }

    /** Does nothing if another instance is faster. */
    void run(State state, LostRange lost, Consumer<String> notes) throws SQLException {
        State atFork = new State(state.streams(), lost.fork());
        boolean isDone = database.inTransaction(() -> {
            database.limitPauses();
            if (!table.replace(state, atFork)) {
                return false;
            }
            if (!lost.isEmpty()) {
                deleted = table.deleteFrom(lost.fork().offset());
                insertMissing(atFork);
            }
            return true;
        });
        if (isDone && !lost.isEmpty()) {
            notes.accept(lost + ". Deleted their " + deleted + " rows"
                    + (returned == 0 ? "" : ", and inserted " + returned + " older ones that the log has again"));
        }
    }

    private void insertMissing(State atFork) throws SQLException {
        Bookmark fork = atFork.next();
        Bookmark from = fork.at(answer(feed.readEnd(Level.LINEARIZABLE)).start());
        while (from.offset() < fork.offset()) {
            FeedPage page = answer(feed.read(from, fork, Copying.PAGE_ENTRIES, Level.LINEARIZABLE));
            List<Entry> missing = table.missing(page.entries().stream()
                    .filter(entry -> !entry.erasure() && Copying.isWanted(entry, settings))
                    .toList());
            if (!missing.isEmpty()) {
                table.insert(atFork, fork.offset(), missing);
            }
            returned += missing.size();
            from = page.next();
        }
    }
}
