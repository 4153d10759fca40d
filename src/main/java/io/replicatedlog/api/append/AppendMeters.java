package io.replicatedlog.api.append;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import io.replicatedlog.http.ProblemType;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;

/** Metrics of appends: their number by status, and their wait for the write concern. Thread-safe. */
@ApplicationScoped
class AppendMeters {

    private static final Metadata APPENDS =
            described("replicatedlog.appends", "Appends by their status; each line of /appends counts");

    private static final Metadata DURATION = described(
            "replicatedlog.append.duration",
            "Time that appends waited for their write concern, or until their time-out");

    @Inject
    private MetricRegistry registry;

    private final Map<Integer, Counter> byStatus = new ConcurrentHashMap<>();
    private final Map<Integer, Timer> byWriteConcern = new ConcurrentHashMap<>();

    /** Prometheus sees no increase in the first value of a series, so the statuses that alerts watch begin at 0. */
    void start(@Observes Startup startup) {
        Stream.of(ProblemType.values())
                .map(ProblemType::status)
                .filter(status -> status == 429 || status >= 500)
                .forEach(this::counter);
    }

    /**
     * Counts a request whose appends have not been read.
     *
     * @return the same answer
     */
    Response answered(Response answer) {
        counter(answer.getStatus()).inc();
        return answer;
    }

    /** @param appends the number of appends in the request, which share its status unless each has a result of its own */
    void count(AppendResult result, int appends) {
        switch (result) {
            case AppendResult.Listed listed -> listed.results().forEach(one -> count(one, 1));
            case AppendResult.Accepted accepted -> counter(accepted.status()).inc(appends);
            case AppendResult.Failed failed ->
                counter(failed.problem().status()).inc(appends);
        }
    }

    private Counter counter(int status) {
        return byStatus.computeIfAbsent(
                status, any -> registry.counter(APPENDS, new Tag("status", Integer.toString(status))));
    }

    void waited(int w, long nanos) {
        byWriteConcern
                .computeIfAbsent(w, any -> registry.timer(DURATION, new Tag("w", Integer.toString(w))))
                .update(Duration.ofNanos(nanos));
    }
}
