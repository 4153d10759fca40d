package io.replicatedlog.spring;

import io.replicatedlog.client.LogClient;
import java.time.Duration;

/** Learns what listeners do. It keeps Micrometer, which an application may lack, out of the other classes. */
interface ListenerObserver {
    void started(String listener, LogClient log);

    /** @param exception the simple name of its class, or {@code none} */
    void called(String listener, Duration time, String exception);
}
