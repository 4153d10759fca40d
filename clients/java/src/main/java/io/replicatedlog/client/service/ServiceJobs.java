package io.replicatedlog.client.service;

import io.replicatedlog.client.LogClient;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;
import javax.sql.DataSource;

/** The outbox and the mirrors of a service. Thread-safe. */
public final class ServiceJobs {
    private final List<TableJob> jobs;

    /** Checks the settings, and starts no job. The parameters are those of {@link TableJob.Source#read}. */
    public ServiceJobs(ServiceSettings settings, Function<String, DataSource> pools) {
        boolean hasJobs = settings.text("outbox.name").isPresent()
                || !settings.group("mirror").groupsWith("streams").isEmpty();
        jobs = hasJobs ? source().read(settings, pools) : List.of();
        settings.group("outbox").refuseUnknown();
        settings.group("mirror").refuseUnknown();
    }

    private static TableJob.Source source() {
        return ServiceLoader.load(TableJob.Source.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "replicatedlog.outbox.* and replicatedlog.mirror.* need the library replicated-log-postgres"));
    }

    public void start() {
        jobs.forEach(TableJob::start);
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
}
