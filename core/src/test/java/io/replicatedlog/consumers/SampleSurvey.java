package io.replicatedlog.consumers;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.time.Clock;

/** The survey of consumers, as a task for tests in other packages. */
public final class SampleSurvey implements Runnable {

    private final ConsumerSurvey survey;

    public SampleSurvey(ConsumerLog log, Clock clock) {
        survey = new ConsumerSurvey(log, ConsumerSurvey.Keeper.NONE, clock);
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
