package io.replicatedlog.reading;

import io.replicatedlog.log.Log;

public final class SampleShown {

    private SampleShown() {}

    /** The records of a log whose entries are all committed. */
    public static ShownRecords of(Log log) {
        return new ShownRecords(log, new WaitingReaders(1, level -> log.end(), Runnable::run), () -> {});
    }
}
