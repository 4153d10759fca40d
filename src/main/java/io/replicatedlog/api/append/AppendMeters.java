package io.replicatedlog.api.append;

import static io.replicatedlog.primary.ReplicationMeters.described;

import io.replicatedlog.primary.AcceptedAppend;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;

/** Metrics of appends: their number by status, and their wait for the write concern. Thread-safe. */
@ApplicationScoped
class AppendMeters {

    private static final Metadata APPENDS =
            described("replicatedlog.appends", "Append requests by the status of the response");

    private static final Metadata DURATION = described(
            "replicatedlog.append.duration",
            "Time that appends waited for their write concern, or until their time-out");

    @Inject
    private MetricRegistry registry;

    private final Map<Integer, Counter> byStatus = new ConcurrentHashMap<>();
    private final Map<Integer, Timer> byWriteConcern = new ConcurrentHashMap<>();

    /** @return the same answer */
    Response answered(Response answer) {
        byStatus.computeIfAbsent(
                        answer.getStatus(),
                        status -> registry.counter(APPENDS, new Tag("status", Integer.toString(status))))
                .inc();
        return answer;
    }

    /** The answer to an append, whose wait is measured from {@code startNs} on. */
    CompletionStage<AppendAnswer> answer(AcceptedAppend accepted, AppendRequest request, long startNs) {
        // The lambda must not refer to the messages, or a waiting request would keep them in memory.
        int count = request.messages().size();
        boolean isBulk = request.isBulk();
        return accepted.outcome().thenApply(outcome -> {
            waited(outcome.w(), System.nanoTime() - startNs);
            return AppendAnswer.of(outcome, accepted.timestamp(), count, isBulk);
        });
    }

    private void waited(int w, long nanos) {
        byWriteConcern
                .computeIfAbsent(w, any -> registry.timer(DURATION, new Tag("w", Integer.toString(w))))
                .update(Duration.ofNanos(nanos));
    }
}
