package io.replicatedlog.api.ingest;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Counts the invalid events of requests that were answered with 200, because senders do not read that answer. Thread-safe. */
@ApplicationScoped
class InvalidEventMeters {

    @Inject
    private MetricRegistry registry;

    private Counter keptAsText;
    private Counter inPieces;
    private Counter rejected;

    /** Creates this bean at startup, so that the first invalid event is an increase from 0. */
    void start(@Observes Startup startup) {
        // Observing the event creates the bean.
    }

    @PostConstruct
    void register() {
        keptAsText = counter("text");
        inPieces = counter("shortened");
        rejected = counter("rejected");
    }

    private Counter counter(String outcome) {
        return registry.counter(
                described(
                        "replicatedlog.ingest.invalid.events",
                        "Events of accepted requests that were stored as text, stored in pieces, or rejected alone"),
                new Tag("outcome", outcome));
    }

    void count(Events.Invalid invalid) {
        keptAsText.inc(invalid.keptAsText());
        inPieces.inc(invalid.inPieces());
        rejected.inc(invalid.rejected());
    }
}
