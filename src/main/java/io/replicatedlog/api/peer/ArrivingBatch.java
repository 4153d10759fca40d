package io.replicatedlog.api.peer;

import io.replicatedlog.secondary.BatchWork;
import java.io.InputStream;
import org.apache.commons.io.input.ProxyInputStream;

/** The body of a batch, which reports its arrival part by part. The primary then waits for a large one on a thin link. */
final class ArrivingBatch extends ProxyInputStream {

    /** A smaller batch crosses any link in time, and proves nothing about larger ones. */
    private static final int SMALL_BYTES = 16 * 1024;

    private final BatchWork work;
    private long bytes;

    ArrivingBatch(InputStream body, BatchWork work) {
        super(body);
        this.work = work;
    }

    @Override
    protected void afterRead(int count) {
        bytes += count;
        if (count > 0 && bytes > SMALL_BYTES) {
            work.arriving();
        }
    }
}
