package io.replicatedlog.metrics;

import static io.replicatedlog.consumers.ConsumerSurvey.PERIOD_MS;
import static jakarta.interceptor.Interceptor.Priority.APPLICATION;
import static java.util.logging.Level.FINE;

import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.consumers.ConsumerSurvey.Page;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.WakeableTask;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Logger;

/** Runs a {@link ConsumerSurvey} again and again while this node is the primary. One task surveys, and calls the listeners. */
@ApplicationScoped
public class ConsumerWatch {

    private static final Logger LOG = Logger.getLogger(ConsumerWatch.class.getName());

    private final List<Consumer<Page>> listeners = new CopyOnWriteArrayList<>();

    /** The survey, and the epoch in which this node has begun it. The monitor guards both. */
    private Optional<ConsumerSurvey> survey = Optional.empty();

    private Optional<Epoch> surveyed = Optional.empty();

    @Inject
    private ShownRecords shown;

    @Inject
    private AppendIntake intake;

    @Inject
    private NodeThreads threads;

    @Inject
    private NamedStreams streams;

    @Inject
    private PrimaryLog primaryLog;

    void start(@Observes @Priority(APPLICATION) Startup startup) {
        threads.every(PERIOD_MS, new WakeableTask(threads, this::survey)::wake);
    }

    /** The listener gets each result; an empty one unless this node is the established primary. */
    public void onSurvey(Consumer<Page> listener) {
        listeners.add(listener);
    }

    private void survey() {
        Page result = result();
        listeners.forEach(listener -> listener.accept(result));
    }

    private Page result() {
        try {
            Optional<ConsumerSurvey> present = present();
            return present.isPresent() ? present.get().run() : new Page(List.of(), false);
        } catch (RuntimeException e) { // the index is being built, or the storage has failed; both are logged
            LOG.log(FINE, "Cannot read the positions of consumers", e);
            return new Page(List.of(), true);
        }
    }

    /** The survey of the present epoch; empty unless this node is the established primary. */
    public synchronized Optional<ConsumerSurvey> present() {
        Optional<Epoch> epoch = primaryLog.currentEpoch().filter(any -> primaryLog.isEstablished());
        if (!epoch.equals(surveyed)) {
            surveyed = epoch;
            survey = epoch.map(Epoch::logId)
                    .map(logId -> new ConsumerSurvey(
                            log(),
                            (stream, message, expected) -> keep(stream, message, expected, logId),
                            Clock.SYSTEM));
        }
        return survey;
    }

    public ConsumerLog log() {
        return new ConsumerLog(shown, streams);
    }

    private void keep(String stream, String position, long expected, UUID logId) {
        Append append = Append.ofStream(stream, position, expected, logId);
        try {
            intake.append(append, OptionalInt.of((int) PERIOD_MS));
            LOG.info("Appended the position in " + stream
                    + " again, after a trim of it or an erasure of failed entries");
        } catch (ReplicatedLogException e) { // the consumer has written one, or the log is read-only
            LOG.log(FINE, "Cannot append a position again", e);
        }
    }
}
