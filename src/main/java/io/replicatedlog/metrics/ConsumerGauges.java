package io.replicatedlog.metrics;

import static io.replicatedlog.metrics.ReplicationMeters.described;
import static jakarta.interceptor.Interceptor.Priority.APPLICATION;

import io.replicatedlog.consumers.ConsumerPosition;
import io.replicatedlog.consumers.ConsumerState;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.consumers.ConsumerSurvey.Page;
import io.replicatedlog.time.Clock;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.Map;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Publishes the latest {@link ConsumerSurvey} of the primary. One task writes; a scrape reads no log. */
@ApplicationScoped
public class ConsumerGauges {

    private static final String POSITION = "replicatedlog.consumer.position";
    private static final String UNREAD = "replicatedlog.consumer.unread.age.seconds";
    private static final String OWNER = "replicatedlog.consumer.owner";
    private static final String FAILED = "replicatedlog.consumer.failed.entries";
    private static final String FAILING = "replicatedlog.consumer.failing.entries";
    private static final String LOST = "replicatedlog.consumer.lost";
    private static final String INVALID = "replicatedlog.consumer.invalid";

    private static final int MAX_OWNER_CHARACTERS = 100;

    private static final Map<String, String> DESCRIPTIONS = Map.of(
            POSITION, "The consumer has handled its entries below this offset",
            UNREAD, "The age of the consumer's oldest unread entry; 0 for none",
            OWNER, "1 for the instance that has stored the position and has not released the name",
            FAILING, "The entries that the consumer is failing on now, up to ten",
            FAILED, "The entries that the consumer has set aside, and that are neither retried nor dismissed",
            LOST, "1 if a trim may have removed entries that the consumer had not handled",
            INVALID, "1 for what is wrong with the consumer's position");

    private volatile boolean isComplete = true;

    @Inject
    private ConsumerWatch consumers;

    @Inject
    private MetricRegistry registry;

    void start(@Observes @Priority(APPLICATION) Startup startup) {
        registry.gauge(
                described(
                        "replicatedlog.consumers.unmeasured", "1 while the age of some consumer's entries is unknown"),
                () -> isComplete ? 0 : 1);
        ChangingGauges gauges = new ChangingGauges(registry, DESCRIPTIONS);
        consumers.onSurvey(result -> publish(result, gauges));
    }

    private void publish(Page result, ChangingGauges gauges) {
        Map<MetricID, Number> now = new HashMap<>();
        for (ConsumerState consumer : result.consumers()) {
            Tag name = new Tag("consumer", consumer.name().text());
            ConsumerPosition position = consumer.position();
            if (position.fault().isPresent()) {
                now.put(
                        new MetricID(
                                INVALID,
                                name,
                                new Tag("reason", position.fault().get().word())),
                        1);
                continue;
            }
            now.put(new MetricID(POSITION, name), position.next());
            now.put(new MetricID(UNREAD, name), consumer.unreadSeconds(Clock.SYSTEM.wallClockMs()));
            now.put(new MetricID(FAILING, name), consumer.failing().size());
            now.put(new MetricID(FAILED, name), consumer.failed());
            now.put(new MetricID(LOST, name), consumer.mayHaveLost() ? 1 : 0);
            if (!position.owner().isEmpty()) {
                now.put(new MetricID(OWNER, name, new Tag("owner", label(position.owner()))), 1);
            }
        }
        gauges.publish(now);
        isComplete = result.isComplete();
    }

    private static String label(String owner) {
        String label = owner.replaceFirst("/[0-9a-f]{12}$", "") // random, so each restart would make a new series
                .replaceAll("[^A-Za-z0-9_./:-]", "_");
        return label.substring(0, Math.min(label.length(), MAX_OWNER_CHARACTERS));
    }
}
