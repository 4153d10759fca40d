package io.replicatedlog.reading;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Limits the number of open event streams. Thread-safe. */
public final class Subscriptions {

    private final int most;
    private final Semaphore free;

    /** @param most the maximum number of open streams */
    public Subscriptions(int most) {
        this.most = most;
        this.free = new Semaphore(most);
    }

    /**
     * Reserves a stream.
     *
     * @return releases the stream; running it again does nothing
     * @throws TooManyReadersException if the limit is reached
     */
    public Runnable subscribe() {
        if (!free.tryAcquire()) {
            throw new TooManyReadersException(most, "follow the log by events", "replicatedlog.max-subscribers");
        }
        AtomicBoolean isOpen = new AtomicBoolean(true);
        return () -> {
            if (isOpen.compareAndSet(true, false)) {
                free.release();
            }
        };
    }

    /** The number of open streams. */
    public int size() {
        return most - free.availablePermits();
    }
}
