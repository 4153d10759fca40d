package io.replicatedlog.metrics;

import static io.replicatedlog.primary.ReplicationMeters.described;
import static jakarta.interceptor.Interceptor.Priority.APPLICATION;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.metrics.ConsumerSurvey.Consumer;
import io.replicatedlog.metrics.ConsumerSurvey.Result;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.NodeThreads;
import io.replicatedlog.runtime.WakeableTask;
import io.replicatedlog.streams.NamedStreams;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.logging.Logger;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Publishes the latest {@link ConsumerSurvey} of the primary. One task writes; a scrape reads no log. */
@ApplicationScoped
public class ConsumerGauges {

    private static final Logger LOG = Logger.getLogger(ConsumerGauges.class.getName());

    static final long PERIOD_MS = 5_000;

    private static final String POSITION = "replicatedlog.consumer.position";
    private static final String UNREAD = "replicatedlog.consumer.unread.age.seconds";
    private static final String OWNER = "replicatedlog.consumer.owner";
    private static final String FAILED = "replicatedlog.consumer.failed.entries";
    private static final String LOST = "replicatedlog.consumer.lost";
    private static final String INVALID = "replicatedlog.consumer.invalid";

    private static final Map<String, String> DESCRIPTIONS = Map.of(
            POSITION, "The consumer has handled its entries below this offset",
            UNREAD, "The age of the consumer's oldest unread entry; 0 for none",
            OWNER, "1 for the instance that has stored the position and has not released the name",
            FAILED, "The entries that the consumer has set aside, and that are neither retried nor dismissed",
            LOST, "1 if a trim may have removed entries that the consumer had not handled",
            INVALID, "1 for what is wrong with the consumer's position");

    private volatile Map<MetricID, Number> values = Map.of();
    private volatile boolean isComplete = true;

    /** The survey, and the epoch in which this node has begun it. */
    private ConsumerSurvey survey;

    private Optional<Epoch> surveyed = Optional.empty();

    @Inject
    private ShownRecords shown;

    @Inject
    private AppendIntake intake;

    @Inject
    private NodeThreads threads;

    @Inject
    private MetricRegistry registry;

    @Inject
    private NamedStreams streams;

    @Inject
    private PrimaryLog primaryLog;

    void start(@Observes @Priority(APPLICATION) Startup startup) {
        registry.gauge(
                described(
                        "replicatedlog.consumers.unmeasured", "1 while the age of some consumer's entries is unknown"),
                () -> isComplete ? 0 : 1);
        threads.every(PERIOD_MS, new WakeableTask(threads, () -> publish(result()))::wake);
    }

    private Result result() {
        try {
            Optional<Epoch> epoch = primaryLog.currentEpoch();
            if (epoch.isEmpty() || !primaryLog.isEstablished()) {
                return new Result(List.of(), Map.of(), true);
            }
            if (!epoch.equals(surveyed)) {
                surveyed = epoch;
                UUID logId = epoch.get().logId();
                survey = new ConsumerSurvey(
                        shown.log(),
                        streams,
                        (stream, message, expected) -> keep(stream, message, expected, logId),
                        Clock.SYSTEM);
            }
            return survey.run();
        } catch (RuntimeException e) { // the index is being built, or the storage has failed; both are logged
            LOG.log(FINE, "Cannot read the positions of consumers", e);
            return new Result(List.of(), Map.of(), false);
        }
    }

    private void keep(String stream, String position, long expected, UUID logId) {
        Append append = Append.ofStream(stream, position, expected, logId);
        try {
            intake.append(append, OptionalInt.of((int) PERIOD_MS));
            LOG.info("A trim has removed the position in " + stream + "; appended it again");
        } catch (ReplicatedLogException e) { // the consumer has written one, or the log is read-only
            LOG.log(FINE, "Cannot append a trimmed position again", e);
        }
    }

    private void publish(Result result) {
        Map<MetricID, Number> now = new HashMap<>();
        for (Consumer consumer : result.consumers()) {
            Tag name = new Tag("consumer", consumer.name());
            now.put(new MetricID(POSITION, name), consumer.position());
            now.put(new MetricID(UNREAD, name), consumer.unreadSeconds());
            now.put(new MetricID(FAILED, name), consumer.failed());
            now.put(new MetricID(LOST, name), consumer.mayHaveLost() ? 1 : 0);
            if (!consumer.owner().isEmpty()) {
                now.put(new MetricID(OWNER, name, new Tag("owner", consumer.owner())), 1);
            }
        }
        result.invalid()
                .forEach((name, reason) ->
                        now.put(new MetricID(INVALID, new Tag("consumer", name), new Tag("reason", reason)), 1));
        Map<MetricID, Number> before = values;
        values = now;
        isComplete = result.isComplete();
        before.keySet().stream().filter(id -> !now.containsKey(id)).forEach(registry::remove);
        now.keySet().stream()
                .filter(id -> !before.containsKey(id))
                .forEach(id -> registry.gauge(
                        described(id.getName(), DESCRIPTIONS.get(id.getName())),
                        () -> values.getOrDefault(id, Double.NaN),
                        id.getTagsAsArray()));
    }
}
