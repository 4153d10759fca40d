package io.replicatedlog.postgres.service;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.TableJob;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Run;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** Repeats a {@link Run} on a thread of its own. A platform's thread might keep each borrowed connection until its task ends. Thread-safe. */
final class BackgroundRun implements TableJob {
    private static final Logger LOG = Logger.getLogger(TableJob.class.getName());
    private static final long RETRY_MS = 10_000;

    /** A statement that hangs ignores an interrupt. */
    private static final long STOP_MS = 10_000;

    private static final long INTERRUPT_MS = 100;

    private final String name;
    private final LogClientBuilder clients;
    private final DataSource pool;
    private final Optional<Schema> toCreate;
    private final Plan plan;
    private volatile Optional<String> problem = Optional.empty();

    /** {@code null} while the job is stopped. */
    private volatile Thread thread;

    private volatile Optional<Work> work = Optional.empty();

    interface Plan {
        Work work(LogClient log, Database database, Consumer<String> notes);
    }

    BackgroundRun(String name, LogClientBuilder clients, DataSource pool, Optional<Schema> toCreate, Plan plan) {
        this.name = name;
        this.clients = clients.timeout(Duration.ofSeconds(Run.TIMEOUT_SECONDS))
                .maxMessageBytes(Run.MAX_MESSAGE_BYTES)
                .closeTimeout(Duration.ofSeconds(1));
        this.pool = pool;
        this.toCreate = toCreate;
        this.plan = plan;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<String> problem() {
        return problem;
    }

    @Override
    public synchronized void start() {
        if (thread == null) {
            thread = ServiceJobs.threads("replicated-log-" + name).newThread(this::repeat);
            thread.start();
        }
    }

    private boolean isWanted() {
        return Thread.currentThread().equals(thread);
    }

    private void repeat() {
        try {
            while (isWanted()) {
                runUntilFailure();
                Thread.sleep(RETRY_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runUntilFailure() throws InterruptedException {
        Consumer<String> notes = note -> LOG.warning(() -> name + ": " + note);
        try (LogClient log = clients.build();
                Database database = new Database(pool)) {
            Work begun = plan.work(log, database, notes);
            work = Optional.of(begun);
            new Run(database, false, notes, cause -> problem = cause).of(begun, toCreate);
        } catch (OperatorNeededException e) {
            show("Needs an operator: " + e.getMessage(), null);
        } catch (RuntimeException | Error e) { // the end of the thread would be silent
            show("Has failed: " + e, e);
        } finally {
            work = Optional.empty();
        }
    }

    private void show(String text, Throwable cause) {
        if (isWanted() && !problem.equals(Optional.of(text))) {
            problem = Optional.of(text);
            LOG.log(Level.SEVERE, cause, () -> name + ": " + text);
        }
    }

    @Override
    public synchronized void stop() {
        Thread running = thread;
        thread = null;
        try {
            Thread last = new Thread(() -> work.ifPresent(Work::stopping), "replicated-log-" + name + "-stop");
            last.setDaemon(true);
            last.start();
            last.join(Work.STOPPING.toMillis());
            for (long ms = 0; running != null && running.isAlive() && ms < STOP_MS; ms += INTERRUPT_MS) {
                running.interrupt(); // a pool may swallow one
                running.join(INTERRUPT_MS);
            }
        } catch (InterruptedException e) {
            Optional.ofNullable(running).ifPresent(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
    }
}
