package io.replicatedlog.postgres;

import io.replicatedlog.client.LogException;
import io.replicatedlog.client.RefusedException;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Repeats the steps of a {@link Work} through every outage of either side, and names each cause. Not thread-safe. */
public final class Run {

    /** The time-out of the work's client. An outage of the log is named after this time. */
    public static final int TIMEOUT_SECONDS = 10;

    /** The limit of the work's client: the highest one that a node can have. */
    public static final int MAX_MESSAGE_BYTES = 32 << 20;

    private static final long FIRST_PAUSE_MS = 100;
    private static final long LAST_PAUSE_MS = 5_000;

    /** The same cause is named again after this time. */
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Some steps succeed during an outage, too. It is over when all work is done, or after this time without a failure. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long INSPECTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Database database;
    private final boolean isOnce;
    private final Consumer<String> notes;

    private final Consumer<Optional<String>> problems;

    private boolean isStarted;
    private long inspectionNanos = System.nanoTime();

    /** The warnings of the last inspection, which are not repeated. */
    private Set<String> warnings = Set.of();

    /** Empty while the steps succeed. */
    private String named = "";

    private long namedNanos;
    private long failedNanos;
    private long pauseMs = FIRST_PAUSE_MS;

    /** @param isOnce true to end when nothing is left to do, and at the first failure */
    public Run(Database database, boolean isOnce, Consumer<String> notes) {
        this(database, isOnce, notes, any -> {});
    }

    /** @param problems receives the cause of each wait, and what is {@linkplain Work#unsettled unsettled} while the steps succeed */
    public Run(Database database, boolean isOnce, Consumer<String> notes, Consumer<Optional<String>> problems) {
        this.problems = problems;
        this.database = database;
        this.isOnce = isOnce;
        this.notes = notes;
    }

    /**
     * @param toCreate the tables to create first, if they are missing
     * @throws OperatorNeededException if waiting does not help
     */
    public void of(Work work, Optional<Schema> toCreate) throws InterruptedException {
        while (true) {
            requireNoInterrupt();
            try {
                if (!isStarted) {
                    start(work, toCreate);
                } else if (System.nanoTime() - inspectionNanos >= 0) {
                    inspect(work, false); // a restore may be about to fill emptied tables
                }
                if (!work.step()) {
                    noteSuccess(work);
                    if (isOnce) {
                        work.finish();
                        return;
                    }
                    Thread.sleep(work.idleMs());
                } else if (System.nanoTime() - failedNanos > SETTLED_NANOS) {
                    noteSuccess(work);
                }
            } catch (SQLException e) {
                await(work, e, database.explain(e), Database.isOutage(e));
            } catch (LogException e) {
                await(work, e, "the log: " + e.getMessage(), !(e instanceof RefusedException));
            }
        }
    }

    private void start(Work work, Optional<Schema> toCreate) throws SQLException {
        if (toCreate.isPresent() && toCreate.get().create(database)) {
            notes.accept("Created the table " + toCreate.get().table());
        }
        work.requireTables();
        inspect(work, toCreate.isPresent());
        work.start();
        isStarted = true;
    }

    private void inspect(Work work, boolean mayBegin) throws SQLException {
        Set<String> found = new LinkedHashSet<>();
        work.inspect(mayBegin, found::add);
        found.stream().filter(warning -> !warnings.contains(warning)).forEach(notes);
        warnings = found;
        inspectionNanos = System.nanoTime() + INSPECTION_NANOS;
    }

    private void await(Work work, Exception failure, String cause, boolean isOutage) throws InterruptedException {
        requireNoInterrupt(); // a pool reports an interrupt as its own failure
        if (isOnce
                || !isStarted && !isOutage
                || failure instanceof SQLException sql
                        && RefusedLogin.remedy(sql).isPresent()) {
            throw new OperatorNeededException("Cannot use " + cause, failure);
        }
        database.close();
        inspectionNanos = System.nanoTime(); // the next connection may lead to another database

        if (!cause.equals(named) || System.nanoTime() - namedNanos > REMINDER_NANOS) {
            named = cause;
            namedNanos = System.nanoTime();
            notes.accept("Waiting for " + cause);
        }
        problems.accept(Optional.of("Waiting for " + cause));
        work.failed(failure, cause);
        Thread.sleep(pauseMs);
        pauseMs = Math.min(LAST_PAUSE_MS, 2 * pauseMs); // the client does not export its Backoff
        failedNanos = System.nanoTime();
    }

    private static void requireNoInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private void noteSuccess(Work work) {
        problems.accept(work.unsettled());
        if (!named.isEmpty()) {
            notes.accept("Working again");
        }
        named = "";
        pauseMs = FIRST_PAUSE_MS;
    }
}
