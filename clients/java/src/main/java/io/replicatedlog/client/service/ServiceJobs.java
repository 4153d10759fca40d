package io.replicatedlog.client.service;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.internal.threads.ApplicationThreads;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** The outbox and the mirrors of a service. Thread-safe. */
public final class ServiceJobs {
    /** The longest time for which an unresponsive database delays startup. */
    private static final long CREATION_SECONDS = 10;

    private final List<TableJob> jobs;
    private final List<Runnable> tableCreations;

    /** Checks the settings, and starts no job. The parameters are those of {@link TableJob.Source#read}. */
    public ServiceJobs(ServiceSettings settings, Function<String, DataSource> pools) {
        settings.warnOfMisspelledGroups(List.of("client", "consumer", "health", "inbox", "mirror", "outbox"));
        boolean hasJobs = settings.text("outbox.name").isPresent()
                || !settings.group("mirror").groupsWith("streams").isEmpty();
        jobs = hasJobs ? source().read(settings, pools) : List.of();
        ServiceSettings inbox = settings.group("inbox");
        tableCreations = inbox.isOn("create", false) || hasJobs ? source().tableCreations(settings, pools) : List.of();
        List.of("table", "data-source").forEach(inbox::accept);
        inbox.refuseUnknown();
        settings.group("outbox").refuseUnknown();
        settings.group("mirror").refuseUnknown();
    }

    private static TableJob.Source source() {
        return ServiceLoader.load(TableJob.Source.class)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "replicatedlog.inbox.*, replicatedlog.outbox.* and replicatedlog.mirror.* need the library replicated-log-postgres"));
    }

    /** Creates threads that may call the application's pools. They have the caller's class loader, but not its thread-local values. */
    public static ThreadFactory threads(String name) {
        return new ApplicationThreads(name);
    }

    /** Creates missing tables where the settings ask for it, then starts the jobs. If that creation fails, jobs and consumers retry it. */
    public void start() {
        createTables();
        jobs.forEach(TableJob::start);
    }

    /** Other threads do the work, because a pool can block without limit, and the caller may be in a transaction. */
    private void createTables() {
        ExecutorService threads = Executors.newCachedThreadPool(threads("replicated-log-tables"));
        tableCreations.forEach(threads::execute);
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CREATION_SECONDS, TimeUnit.SECONDS)) {
                Logger.getLogger(TableJob.class.getName())
                        .warning("The database has not created the tables within " + CREATION_SECONDS
                                + " s. Startup continues");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
        }
    }

    public void stop() {
        jobs.forEach(TableJob::stop);
    }

    /** Returns the problems of these jobs and of the service's client, for a health check. Sends no request. */
    public Map<String, String> problemsWith(LogClient log) {
        Map<String, String> problems = new TreeMap<>();
        log.failure().ifPresent(why -> problems.put("appends", why));
        log.consumerFailures().forEach((name, why) -> problems.put("consumer:" + name, why));
        jobs.forEach(job -> job.problem().ifPresent(why -> problems.put(job.name(), why)));
        return problems;
    }

    /** Returns the health data that is not a problem. Sends no request. */
    public static Map<String, String> countsOf(LogClient log) {
        Map<String, String> counts = new TreeMap<>();
        log.droppedDuplicates().forEach((name, count) -> counts.put("duplicates:" + name, count.toString()));
        log.rejectedEvents().forEach((type, count) -> counts.put("rejected:" + type, count.toString()));
        return counts;
    }
}
