package io.replicatedlog.consumers;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.time.Clock;

/** The survey of consumers, as a task for tests in other packages. */
public final class SampleSurvey implements Runnable {

    public static final long PERIOD_MS = ConsumerWatch.PERIOD_MS;

    private final ConsumerSurvey survey;

    public SampleSurvey(Log log, NamedStreams streams, Clock clock) {
        survey = new ConsumerSurvey(log, streams, (stream, message, expected) -> {}, clock);
    }

    @Override
    public void run() {
        try {
            survey.run();
        } catch (StorageException e) {
            // As in the product: the next survey tries again.
        }
    }
}
