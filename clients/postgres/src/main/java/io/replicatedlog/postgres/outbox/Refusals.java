package io.replicatedlog.postgres.outbox;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.outbox.OutboxTable.Row;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Finds and marks the rows that the log refuses. Not thread-safe. */
final class Refusals {
    static final int FORBIDDEN = 403;

    /** The refusals that one row can cause. */
    private static final Set<Integer> OF_ROW = Set.of(400, FORBIDDEN, 409, 413);

    /**
     * No log has this id, so no log stores an append with these options. A node checks the rights first. The bookmark depends on no entry,
     * so the probes can share a request.
     */
    private static final AppendOptions NEVER_STORED =
            new AppendOptions().expectedEnd(new Bookmark(new UUID(0, 0).toString(), Bookmark.START.offset()));

    private static final int MAX_NAMED_ROWS = 10;

    private final LogClient log;
    private final OutboxTable table;
    private final String receipts;
    private final Consumer<String> notes;

    Refusals(LogClient log, OutboxTable table, String receipts, Consumer<String> notes) {
        this.log = log;
        this.table = table;
        this.receipts = receipts;
        this.notes = notes;
    }

    /** Throws a refusal that concerns the whole outbox. */
    void requireOfRow(RefusedException refusal) {
        if (refusal instanceof LogReplacedException
                || !OF_ROW.contains(refusal.status())
                || refusal.getMessage().contains(receipts)) {
            throw refusal;
        }
    }

    /**
     * Asks the log about all streams of a batch at once. Halving the batch would take several requests for each forbidden stream.
     *
     * @return false if no stream that begins with a message is forbidden
     */
    boolean markForbiddenStreams(List<Row> rows) throws SQLException {
        Set<String> streams = new HashSet<>();
        Map<Row, CompletionStage<Appended>> probes = new LinkedHashMap<>();
        for (Row row : rows) {
            if (streams.add(row.stream()) && !row.key().erases()) {
                probes.put(row, log.stream(row.stream()).append("", NEVER_STORED));
            }
        }
        Map<Row, String> causes = new LinkedHashMap<>();
        probes.forEach((row, probe) -> {
            try {
                Work.answer(probe);
            } catch (RefusedException e) {
                if (e.status() == FORBIDDEN) {
                    causes.put(row, e.getMessage());
                }
            }
        });
        mark(causes);
        return !causes.isEmpty();
    }

    void mark(Map<Row, String> causes) throws SQLException {
        Set<Long> added = table.refuse(causes);
        causes.keySet().stream()
                .filter(row -> added.contains(row.key().id()))
                .limit(MAX_NAMED_ROWS)
                .forEach(row -> notes.accept("The log refuses row " + row.key().id()
                        + (row.key().erases() ? ", the erasure of " : ", which holds back the stream ") + row.stream()
                        + ": " + causes.get(row)));
        if (added.size() > MAX_NAMED_ROWS) {
            notes.accept("The log refuses " + (added.size() - MAX_NAMED_ROWS)
                    + " further rows; the column refusal has the causes");
        }
    }
}
