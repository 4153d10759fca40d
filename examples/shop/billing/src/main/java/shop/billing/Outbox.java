package shop.billing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedScheduledExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.logging.Logger;

/**
 * Appends a message exactly once if a transaction commits, and never if it rolls back. The transaction writes a row.
 * A task appends the row with its UUID as the idempotency key, and then deletes the row. So the log ignores the repeat
 * after a crash, and every instance may run the task. A stream keeps the order of its rows, because only
 * its oldest row is under way. With PostgreSQL, use the setting {@code replicatedlog.outbox.name} instead.
 */
@ApplicationScoped
public class Outbox {

    private static final Logger LOG = Logger.getLogger(Outbox.class.getName());

    /** @param since the log does not have the message below this offset */
    private record Row(String id, String stream, String message, long since) {}

    @Inject
    private Database database;

    @Inject
    private LogClient log;

    @Resource
    private ManagedScheduledExecutorService scheduler;

    private Future<?> task;

    /** @param name unique within the stream. It gives the key, so work that is repeated after a lost commit adds no second message */
    void add(String stream, String name, String message) {
        log.stream(stream); // throws for an invalid name, whose row would block the rows behind it
        UUID id = UUID.nameUUIDFromBytes((stream + " " + name).getBytes(UTF_8));
        database.execute("INSERT INTO outbox (id, stream, message) VALUES (?, ?, ?)", id, stream, message);
    }

    void start(@Observes Startup event) {
        task = scheduler.scheduleWithFixedDelay(this::sendOrWarn, 0, 250, MILLISECONDS);
    }

    void stop(@Observes Shutdown event) {
        task.cancel(false);
    }

    private void sendOrWarn() {
        try {
            while (database.hasRows("SELECT 1 FROM outbox LIMIT 1")) {
                send();
            }
        } catch (RuntimeException e) { // an exception would end the schedule
            LOG.warning("The outbox will try again: " + e);
        }
    }

    private void send() {
        long end = log.end(Level.COMMITTED).toCompletableFuture().join();
        database.execute("UPDATE outbox SET since = ? WHERE since IS NULL", end);
        List<Row> rows = database.query(
                row -> new Row(row.getString(1), row.getString(2), row.getString(3), row.getLong(4)),
                "SELECT id, stream, message, since FROM outbox WHERE since IS NOT NULL"
                        + " AND place IN (SELECT min(place) FROM outbox GROUP BY stream) ORDER BY place LIMIT 500");
        database.execute("CHECKPOINT"); // H2 shows a commit a moment before the file has it

        List<CompletableFuture<Appended>> answers =
                rows.stream().map(this::append).toList(); // they share requests
        for (int i = 0; i < rows.size(); i++) {
            awaitStored(rows.get(i), answers.get(i));
        }
        database.execute("DELETE FROM outbox WHERE id = ANY(?)", (Object)
                rows.stream().map(Row::id).toArray());
    }

    /** The log forgets keys after a while. With {@code since} it then fails the append, instead of storing it twice. */
    private CompletableFuture<Appended> append(Row row) {
        AppendOptions once = new AppendOptions().key(row.id()).since(row.since());
        return log.stream(row.stream()).append(row.message(), once).toCompletableFuture();
    }

    /** After a failure the stream shows whether the message is stored. That needs unique messages within a stream. */
    private void awaitStored(Row row, CompletableFuture<Appended> answer) {
        try {
            answer.join();
        } catch (CompletionException e) {
            FeedPage all =
                    log.stream(row.stream()).readAll().toCompletableFuture().join();
            if (all.entries().stream().noneMatch(entry -> entry.message().equals(row.message()))) {
                if (all.erased()) {
                    throw new IllegalStateException(
                            "The erased entries of " + row.stream() + " may include row " + row.id(), e);
                }
                append(new Row(row.id(), row.stream(), row.message(), all.committed()))
                        .join();
            }
        }
    }
}
