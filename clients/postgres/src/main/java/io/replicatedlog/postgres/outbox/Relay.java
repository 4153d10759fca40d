package io.replicatedlog.postgres.outbox;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.WriteConcern;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.outbox.OutboxTable.Batch;
import io.replicatedlog.postgres.outbox.OutboxTable.Row;
import io.replicatedlog.postgres.outbox.OutboxTable.State;
import io.replicatedlog.syntax.Age;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Appends each committed row of an outbox once. One snapshot of the database gives the unsent rows, and an offset below which all
 * receipts are marked. The rows go into the log together with their {@link Receipt}, on the condition that no receipt stands at or
 * behind that offset. So a relay that is stale, or whose database was restored, gets a conflict, and reads the receipts first.
 *
 * <p>Any number of relays may run. Not thread-safe.
 */
public final class Relay implements Work {

    /** The start of the name of the stream of receipts. */
    public static final String RECEIPTS = "outbox:";

    static final int PAGE_RECEIPTS = 20;

    /** The receipt of so many erasures with the longest names still fits into one message. */
    private static final int MAX_BATCH_ROWS = 4_000;

    /** A notification would make all commits of the database take one lock, so the relay asks. */
    private static final long POLL_MS = 20;

    /** After this time without a row, the pauses grow by a 40th of the further time, up to the longest one. */
    private static final long QUIET_MS = 15_000;

    private static final long LONGEST_POLL_MS = 1_000;

    /** The period of the work that no new row causes. */
    private static final long UPKEEP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LogClient log;
    private final Database database;
    private final Schema schema;
    private final Settings settings;
    private final Consumer<String> notes;
    private final OutboxTable table;
    private final String stream;
    private final Feed receipts;
    private final OutboxChecks checks;
    private final Refusals refusals;
    private final Deletions deletions;
    private final KeepPeriod keep;

    /** Halved by a refusal, to find its row. */
    private int batchRows = MAX_BATCH_ROWS;

    private boolean mustReadReceipts = true;
    private boolean mayHaveErasures = true;
    private boolean hasNamedStranger;
    private Optional<String> unsettled = Optional.empty();
    private long upkeepNanos = System.nanoTime();
    private long lastRowNanos = System.nanoTime();
    private boolean mayHaveOldRows;

    /**
     * @param keep how long a sent row stays; empty to follow the database
     * @param isOnce whether the relay ends when nothing is left to do
     * @param resend the offset of the state for which an operator has decided to send the rows in doubt
     */
    public record Settings(String name, Optional<Age> keep, boolean isOnce, OptionalLong resend, Pin pin) {}

    /** What the start does about the pin, which ties the tables to their database. */
    public enum Pin {
        /** Sets a missing pin, except in tables of 0.6.0, which have no column for it. */
        IF_POSSIBLE,
        REQUIRED,
        MOVE
    }

    public Relay(LogClient log, Database database, Schema schema, Settings settings, Consumer<String> notes) {
        this.log = log;
        this.database = database;
        this.schema = schema;
        this.settings = settings;
        this.notes = notes;
        this.table = new OutboxTable(database, schema);
        this.stream = RECEIPTS + settings.name();
        this.receipts = log.feed(stream).withErased();
        this.checks = new OutboxChecks(database, schema);
        this.refusals = new Refusals(log, table, stream, notes);
        this.deletions = new Deletions(log, database, table, refusals, this::passPresentEnd, notes);
        this.keep = new KeepPeriod(database, schema, settings.keep(), settings.isOnce());
    }

    @Override
    public void requireTables() throws SQLException {
        table.require();
    }

    @Override
    public void inspect(boolean mayBegin, Consumer<String> warnings) throws SQLException {
        checks.inspect(warnings);
        if (mayBegin && schema.begin(database, "sent_at IS NOT NULL")) {
            notes.accept("The table " + schema.table() + " had no state, and begins as a new outbox");
        }
        boolean isMigrated = table.isMigrated();
        if (!isMigrated) {
            warnings.accept("The table " + schema.table()
                    + " is of release 0.6.0. Its SERIALIZABLE writers abort each other, it cannot be pinned, and a stopped outbox can miss a revert of the log. Run the SQL of: "
                    + schema.migrationCommand());
        }
        if (isMigrated || settings.pin() != Pin.IF_POSSIBLE) {
            table.pin(settings.pin() == Pin.MOVE).ifPresent(place -> notes.accept("Pinned the outbox to " + place));
        }
        requireName(table.state());
        keep.store(warnings);
        keep.current().ifPresent(period -> OutboxChecks.compareExpiry(answer(log.cluster()), stream, period, warnings));
    }

    @Override
    public void start() throws SQLException {
        answer(receipts.readEnd(Level.LINEARIZABLE));
        table.forgetRefusals();
    }

    private void requireName(State state) {
        if (!state.name().isEmpty() && !state.name().equals(settings.name())) {
            throw new OperatorNeededException("The table " + schema.table() + " is the outbox " + state.name()
                    + ", not " + settings.name() + ". Its receipts have that name, so use it");
        }
    }

    @Override
    public boolean step() throws SQLException {
        try {
            if (mustReadReceipts) {
                mustReadReceipts = !readReceipts(table.state());
            } else if (System.nanoTime() - upkeepNanos >= 0) {
                upkeep();
            } else {
                mayHaveErasures = mayHaveErasures && deletions.eraseSome();
                mayHaveOldRows = mayHaveOldRows && deleteOld();
                return sendUnsent() || mayHaveErasures || mayHaveOldRows;
            }
        } catch (LogReplacedException e) {
            adoptLog();
        }
        return true;
    }

    /** @return true if more rows may be due */
    private boolean deleteOld() throws SQLException {
        Optional<Duration> period = keep.current();
        return period.isPresent()
                && deletions.deleteOld(period.get(), table.state().next().logId());
    }

    private void adoptLog() throws SQLException {
        mustReadReceipts = true;
        mayHaveErasures = true;
        mayHaveOldRows = false;
        deletions.forgetLog();
        State state = table.state();
        new RestoredLog(database, schema, table, receipts, state).adopt(isAccepted(state), notes);
    }

    @Override
    public void finish() throws SQLException {
        lostRows().ifPresent(notes);
        refusedRows().ifPresent(cause -> {
            throw new OperatorNeededException(cause);
        });
        deletions.failure().ifPresent(cause -> {
            throw new OperatorNeededException("All rows are sent, but old ones stay in the table " + schema.table());
        });
    }

    @Override
    public Optional<String> unsettled() {
        return unsettled;
    }

    private Optional<String> refusedRows() throws SQLException {
        return rows(table.countRefused())
                .map(rows -> "The log has refused " + rows + " of the table " + schema.table()
                        + "; the column refusal has the cause");
    }

    private Optional<String> lostRows() throws SQLException {
        return rows(table.countLost())
                .map(rows -> "The table " + schema.table() + "_lost lists " + rows
                        + " that the database has lost. Go through that table, and then empty it");
    }

    private static Optional<String> rows(long count) {
        return count == 0 ? Optional.empty() : Optional.of(count + (count == 1 ? " row" : " rows"));
    }

    @Override
    public long idleMs() {
        long quietMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastRowNanos);
        return Math.max(POLL_MS, Math.min(LONGEST_POLL_MS, (quietMs - QUIET_MS) / 40));
    }

    @Override
    public void failed(Exception failure, String cause) {
        mustReadReceipts = true;
    }

    private boolean isAccepted(State state) {
        return settings.resend().equals(OptionalLong.of(state.next().offset()));
    }

    /** The read of the receipts also notices a restore, and keeps the state ahead of trims. */
    private void upkeep() throws SQLException {
        mustReadReceipts = !readReceipts(table.state());
        if (mustReadReceipts) {
            return;
        }
        upkeepNanos = System.nanoTime() + Math.max(UPKEEP_NANOS, TimeUnit.MILLISECONDS.toNanos(15 * idleMs()));
        mayHaveErasures = true;
        mayHaveOldRows = true;
        boolean isSent = send(table.refused());
        if (deletions.retryOne() || isSent) {
            table.forgetRefusals(); // they may have had the same cause
        }
        unsettled = Stream.concat(refusedRows().stream(), lostRows().stream()).reduce((a, b) -> a + ". " + b);
    }

    // --- receipts

    /** @return true if no receipt is left to read */
    private boolean readReceipts(State state) throws SQLException {
        requireName(state);
        if (state.name().isEmpty()) {
            FeedPage first = answer(receipts.read(Bookmark.START, 1, Level.LINEARIZABLE));
            table.bind(settings.name(), new Bookmark(first.next().logId(), first.trimmed() ? 0 : first.start()));
            return false;
        }
        FeedPage page;
        try {
            page = answer(receipts.read(state.next(), PAGE_RECEIPTS, Level.LINEARIZABLE));
        } catch (RefusedException e) {
            passGap(state, e.start().orElseThrow(() -> e), "A trim may have taken");
            return false;
        }
        if (page.committed() < state.next().offset()) { // a revert, under a state without a last entry
            adoptLog();
            return false;
        }
        // From offset 0, the log reports no trim of a stream that has lost all its entries.
        if (state.next().offset() == 0 && page.start() > 0) {
            passGap(state, page.start(), "A trim may have taken");
            return false;
        }
        List<FeedEvent.Entry> readable =
                page.entries().stream().takeWhile(entry -> !entry.erased()).toList();
        if (readable.size() == page.entries().size()) {
            mark(state, page.next(), rowsOf(readable, state));
            return !page.hasMore();
        }
        if (readable.isEmpty()) {
            FeedEvent.Entry last = page.entries().stream()
                    .takeWhile(FeedEvent.Entry::erased)
                    .reduce((a, b) -> b)
                    .orElseThrow();
            passGap(state, last.offset() + 1, "An erasure has taken");
        } else {
            mark(state, readable.getLast().bookmark(), rowsOf(readable, state));
        }
        return false;
    }

    /** Moves the state behind all that the log has now. Another relay may move it first, but less far. */
    private void passPresentEnd() throws SQLException {
        long end = answer(receipts.readEnd(Level.LINEARIZABLE)).committed();
        State state = table.state();
        for (boolean isDone = false; !isDone; ) {
            State before = state;
            boolean isRead = readReceipts(before);
            state = table.state();
            isDone = isRead && (state.next().offset() >= end || state.equals(before));
        }
    }

    private List<Receipt.Sent> rowsOf(List<FeedEvent.Entry> entries, State state) {
        List<Receipt.Sent> rows = new ArrayList<>();
        for (FeedEvent.Entry entry : entries) {
            Optional<Receipt> own =
                    Receipt.of(entry).filter(receipt -> receipt.outboxId().equals(state.outboxId()));
            own.ifPresent(receipt -> rows.addAll(receipt.sent(entry.offset())));
            if (own.isEmpty()
                    && settings.pin() != Pin.MOVE
                    && Receipt.of(entry).filter(Receipt::isPinned).isPresent()) {
                throw new OperatorNeededException("Another table is pinned as the outbox " + settings.name()
                        + " of this log; its receipt is at offset " + entry.offset() + ". Check the log's URL. If "
                        + schema.table() + " has replaced that table, run the command once with --move-pin");
            }
            if (own.isEmpty() && !hasNamedStranger) {
                hasNamedStranger = true;
                notes.accept("Ignoring offset " + entry.offset() + " of " + stream
                        + ", which is no receipt of this table. Give each outbox a name of its own");
            }
        }
        return rows;
    }

    /** Only an unsent row can be in a receipt that the database has not seen. */
    private void passGap(State state, long end, String cause) throws SQLException {
        Optional<LongSummaryStatistics> unsent = table.unsentIds(state.next());
        if (unsent.isEmpty()) {
            return; // another relay has moved the state
        }
        String gap = cause + " receipts of " + stream + " between the offsets "
                + state.next().offset() + " and " + end;
        LongSummaryStatistics ids = unsent.get();
        if (ids.getCount() > 0 && !isAccepted(state)) {
            throw new OperatorNeededException(gap + ". So the " + ids.getCount() + " unsent rows of " + schema.table()
                    + ", with ids from " + ids.getMin() + " to " + ids.getMax()
                    + ", are in doubt: the log may have had them, and would then get them twice. An erasure that is sent twice also erases the later events."
                    + " So delete each erasure that the log has had, with the earlier rows of its stream."
                    + " Set sent_at for the other rows that must not be sent, and add --resend "
                    + state.next().offset());
        }
        notes.accept(gap
                + (ids.getCount() == 0 ? ". No row is unsent, so none is in doubt" : ". Sending the rows in doubt"));
        mark(state, state.next().at(end), List.of());
    }

    private void mark(State state, Bookmark until, List<Receipt.Sent> rows) throws SQLException {
        if (until.offset() <= state.next().offset()
                && until.logId().equals(state.next().logId())) {
            return;
        }
        LongSummaryStatistics lost = table.mark(state.next(), until, rows);
        mayHaveErasures |= rows.stream().anyMatch(sent -> sent.row().erases());
        if (lost.getCount() > 0) {
            notes.accept(
                    "The log has " + lost.getCount() + " rows that the database lacks, at offsets from " + lost.getMin()
                            + " to " + lost.getMax()
                            + ". The database was restored or has failed over, so their transactions are in doubt; see "
                            + schema.table()
                            + "_lost. This command repeats the erasures among them; do not ask for those again");
        }
    }

    // --- rows

    /** @return false if no row was unsent */
    private boolean sendUnsent() throws SQLException {
        Batch batch = table.unsent(batchRows);
        State state = batch.state();
        if (!state.name().equals(settings.name())) {
            mustReadReceipts = true;
            return true;
        }
        if (state.next().offset() == 0) { // an empty receipt, so that no row depends on offset 0
            append(new Batch(state, List.of()));
            return true;
        }
        if (batch.rows().isEmpty()) {
            return false;
        }
        lastRowNanos = System.nanoTime();
        checks.requireOrder();
        send(batch);
        return true;
    }

    /** @return true if the log has stored rows */
    private boolean send(Batch batch) throws SQLException {
        if (batch.rows().isEmpty()) {
            return false;
        }
        try {
            boolean isStored = append(batch);
            batchRows = Math.min(MAX_BATCH_ROWS, 2 * batchRows);
            return isStored;
        } catch (RefusedException e) {
            refusals.requireOfRow(e);
            if (e.status() != Refusals.FORBIDDEN
                    || batch.rows().size() == 1
                    || !refusals.markForbiddenStreams(batch.rows())) {
                narrow(batch.rows(), e.getMessage());
            }
        } catch (IllegalArgumentException e) {
            narrow(batch.rows(), e.getMessage());
        }
        return false;
    }

    private void narrow(List<Row> rows, String cause) throws SQLException {
        if (rows.size() == 1) {
            refusals.mark(Map.of(rows.get(0), cause));
        } else {
            batchRows = rows.size() / 2;
        }
    }

    /** @return false if another receipt came first */
    private boolean append(Batch batch) throws SQLException {
        State state = batch.state();
        Receipt receipt = new Receipt(
                state.outboxId(),
                state.next().logId(),
                state.isPinned(),
                batch.rows().stream().map(Row::key).toList());
        AtomicAppend append = new AtomicAppend().inOrder().expect(stream, state.next());
        for (Row row : batch.rows()) {
            append = row.key().erases() ? append : append.add(row.stream(), row.message());
        }
        try {
            answer(log.appendAll(append.add(stream, receipt.message()), new AppendOptions().w(WriteConcern.MAJORITY)));
        } catch (RefusedException e) {
            if (!"end-moved".equals(e.type()) && !"key-forgotten".equals(e.type())) {
                throw e;
            }
            mustReadReceipts = true;
            return false;
        }
        mustReadReceipts = !readReceipts(state); // only a read tells the epoch of the receipt
        return true;
    }
}
