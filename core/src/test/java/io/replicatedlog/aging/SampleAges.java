package io.replicatedlog.aging;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.storage.Note;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Optional;

/** For tests in which no entry gets old. */
public final class SampleAges {

    private SampleAges() {}

    public static MeasuredAges none() {
        return new MeasuredAges(
                new MeasuredAges.Source(new InMemoryLog(1), () -> 0, Optional::empty),
                Note.inMemory(),
                List.of(),
                Clock.SYSTEM);
    }
}
