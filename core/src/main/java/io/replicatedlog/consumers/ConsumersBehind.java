package io.replicatedlog.consumers;

import io.replicatedlog.time.Clock;
import java.util.List;

/**
 * The consumers that a trim would take unread or failed entries from.
 *
 * @param isComplete false if there may be more, or if some of these may lose nothing
 */
public record ConsumersBehind(List<String> names, boolean isComplete) {

    /** Changes nothing. May wait for the disk. */
    public static ConsumersBehind of(long offset, ConsumerLog log, Clock clock) {
        ConsumerSurvey survey = new ConsumerSurvey(log, ConsumerSurvey.Keeper.NONE, clock);
        boolean isComplete = survey.run().isComplete();
        return new ConsumersBehind(survey.withEntriesBefore(offset), isComplete);
    }
}
