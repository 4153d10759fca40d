package io.replicatedlog.metrics;

import io.replicatedlog.identity.Member;
import io.replicatedlog.primary.SecondaryReplicator;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Histogram;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;

/** Metrics of the primary's forces and of its replicate calls. Thread-safe. */
@ApplicationScoped
public class ReplicationMeters {

    @Inject
    private MetricRegistry registry;

    private Timer forces;
    private Histogram forceEntries;

    /** The metrics of calls to one secondary. */
    private record OfSecondary(Timer calls, Histogram batchEntries, Counter failures)
            implements SecondaryReplicator.Meters {

        @Override
        public void acknowledged(int entries, long nanos) {
            calls.update(Duration.ofNanos(nanos));
            batchEntries.update(entries);
        }

        @Override
        public void failed() {
            failures.inc();
        }
    }

    @PostConstruct
    void build() {
        forces = registry.timer(described(
                "replicatedlog.force.duration",
                "How long the primary's storage takes to make appended entries durable"));
        forceEntries = registry.histogram(
                described("replicatedlog.force.entries", "How many entries one force of the primary's storage covers"));
    }

    /** Records a force that made this number of entries durable. */
    public void forced(long entries, long nanos) {
        forces.update(Duration.ofNanos(nanos));
        forceEntries.update(entries);
    }

    /** The metrics of calls to this secondary. */
    public SecondaryReplicator.Meters progress(Member secondary) {
        Tag tag = new Tag("secondary", secondary.toString());
        return new OfSecondary(
                registry.timer(
                        described("replicatedlog.replicate.duration", "How long a replicate call takes that succeeds"),
                        tag),
                registry.histogram(
                        described("replicatedlog.replicate.entries", "How many entries one replicate call carries"),
                        tag),
                registry.counter(
                        described(
                                "replicatedlog.replicate.failures", "Replicate calls that failed and are tried again"),
                        tag));
    }

    /** The name and help text of a metric. */
    public static Metadata described(String name, String description) {
        return Metadata.builder().withName(name).withDescription(description).build();
    }
}
