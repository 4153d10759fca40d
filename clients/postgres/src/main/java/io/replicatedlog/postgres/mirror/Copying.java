package io.replicatedlog.postgres.mirror;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Portions;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Brings the entries and erasures of the log into one table, page by page and in order. Not thread-safe. */
final class Copying {

    /** One statement ends with the entry that reaches this size. */
    private static final long STATEMENT_CHARACTERS = 1 << 20;

    static final int PAGE_ENTRIES = 10_000;

    /** The heap holds two pages. JSON can need six times the size of a message. */
    static final int PAGE_BYTES = 1 << 20;

    private final Feed feed;
    private final Database database;
    private final MirrorTable table;
    private final Mirror.Settings settings;
    private final Portions erased = new Portions();

    /** Halved by a failed statement, to find its entry. */
    private int statementEntries = Integer.MAX_VALUE;

    /** The page that is read while its predecessor is stored. */
    private Optional<Ahead> ahead = Optional.empty();

    private Optional<Entry> failing = Optional.empty();

    private record Ahead(Bookmark from, CompletionStage<FeedPage> page) {}

    /**
     * @param state as far as this instance knows it
     * @param hasChanged whether rows or the log have changed
     * @param hasMore false at the end of the log
     */
    record Progress(State state, boolean hasChanged, boolean hasMore) {}

    /** @param feed with its erasures */
    Copying(Feed feed, Database database, MirrorTable table, Mirror.Settings settings) {
        this.feed = feed.withPageBytes(PAGE_BYTES);
        this.database = database;
        this.table = table;
        this.settings = settings;
    }

    /** Returns the entry that the database has refused, once. */
    Optional<Entry> takeFailing() {
        Optional<Entry> entry = failing;
        failing = Optional.empty();
        return entry;
    }

    /**
     * Stores the next page. It stops early if another instance is faster.
     *
     * @param waits whether to wait a moment for an entry
     */
    Progress step(State stored, boolean waits) throws SQLException {
        FeedPage page = read(stored.next(), waits);
        if (!page.next().logId().equals(stored.next().logId())) { // a restored log, which has all that the table has
            State continued = stored.in(page);
            return new Progress(table.replace(stored, continued) ? continued : stored, true, true);
        }
        State from = stored.having(page);
        List<Entry> entries = page.entries().stream()
                .filter(entry -> isWanted(entry, settings))
                .toList();
        long end = page.next().offset();
        if (entries.isEmpty()) {
            boolean isMoved = end > from.next().offset() && table.replace(from, from.at(end));
            return new Progress(isMoved ? from.at(end) : from, false, page.hasMore());
        }
        State state = from;
        for (int first = 0; first < entries.size(); ) {
            List<Entry> some = entries.subList(first, statementEnd(entries, first));
            first += some.size();
            long until = first == entries.size() ? end : entries.get(first).offset();
            if (!store(state, until, some)) {
                return new Progress(state, false, true);
            }
            state = state.at(until);
        }
        return new Progress(state, true, true);
    }

    /** A level below linearizable would let a node that is cut off hold the table back. */
    private FeedPage read(Bookmark from, boolean waits) {
        FeedPage page = answer(takeAhead(from)
                .orElseGet(() -> waits
                        ? feed.poll(from, PAGE_ENTRIES, Level.LINEARIZABLE)
                        : feed.read(from, PAGE_ENTRIES, Level.LINEARIZABLE)));
        if (from.offset() == 0 && page.start() > 0) { // from 0, the log reports no trim of a stream without entries
            throw Mirror.trimmed(from, page.start(), null);
        }
        if (page.committed() < from.offset()) {
            throw Mirror.replaced(from, null);
        }
        if (page.hasMore()) {
            ahead = Optional.of(new Ahead(page.next(), feed.read(page.next(), PAGE_ENTRIES, Level.LINEARIZABLE)));
        }
        return page;
    }

    private Optional<CompletionStage<FeedPage>> takeAhead(Bookmark from) {
        Optional<Ahead> taken = ahead;
        ahead = Optional.empty();
        return taken.filter(early -> early.from().equals(from)).map(Ahead::page);
    }

    /** As a consumer, a mirror gets the streams of consumers only if it asks for them, and never its own. */
    static boolean isWanted(Entry entry, Mirror.Settings settings) {
        return entry.erasure()
                || StreamPattern.of(settings.streams()).covers(entry.stream())
                        && !entry.stream().equals(Report.POSITIONS + settings.consumer());
    }

    /** An erasure has a statement of its own. */
    private int statementEnd(List<Entry> entries, int first) {
        int end = first + 1;
        long characters = entries.get(first).message().length();
        while (!entries.get(first).erasure()
                && end < entries.size()
                && !entries.get(end).erasure()
                && end - first < statementEntries
                && characters < STATEMENT_CHARACTERS) {
            characters += entries.get(end).message().length();
            end++;
        }
        return end;
    }

    /** @return false if the caller must look at the state again */
    private boolean store(State state, long until, List<Entry> entries) throws SQLException {
        Entry first = entries.get(0);
        try {
            boolean isStored =
                    first.erasure() ? erase(state, until, erasure(first)) : table.insert(state, until, entries);
            statementEntries = (int) Math.min(Integer.MAX_VALUE, 2L * statementEntries);
            return isStored;
        } catch (SQLException e) {
            statementEntries = Math.max(1, entries.size() / 2); // also after a time-out of slow triggers
            if (Database.isOutage(e) || database.isInTransaction()) {
                throw e;
            }
            if (entries.size() == 1) {
                failing = Optional.of(first);
                throw e;
            }
            return false;
        }
    }

    /** @return false if the state was elsewhere */
    private boolean erase(State state, long until, Erasure erasure) throws SQLException {
        long[] deleted = {0};
        boolean hasMore;
        do {
            hasMore = erased.delete(database, most -> {
                deleted[0] = table.erase(state, until, erasure, most);
                return deleted[0];
            });
        } while (hasMore);
        return deleted[0] >= 0;
    }

    private static Erasure erasure(Entry entry) {
        return Erasure.parse(entry.offset(), entry.message())
                .orElseThrow(() -> new OperatorNeededException(
                        "The erasure at offset " + entry.offset() + " has an unknown form; upgrade this command"));
    }
}
