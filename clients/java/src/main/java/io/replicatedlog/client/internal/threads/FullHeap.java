package io.replicatedlog.client.internal.threads;

import java.lang.ref.SoftReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Notices that the heap was full, on whichever thread. Java clears all soft references before it throws an
 * {@link OutOfMemoryError}, and otherwise keeps one that is used every second. Thread-safe.
 */
public final class FullHeap {

    static {
        // Threads pause after a lack of memory. Their first use of this class would need memory itself, and end the
        // thread.
        LockSupport.parkNanos(0);
    }

    private volatile SoftReference<Object> canary = new SoftReference<>(new Object());

    /** Returns true once for each time that the heap was full. */
    public boolean wasFull() {
        if (canary.get() != null) {
            return false;
        }
        try {
            canary = new SoftReference<>(new Object());
            return true;
        } catch (OutOfMemoryError e) {
            return false; // it still is full; a later call reports that
        }
    }

    /** Records a lack of memory that Java may have reported without a full heap. Needs no memory. */
    public void markFull() {
        canary.clear();
    }
}
