package io.replicatedlog.api.peer;

import java.io.InputStream;
import org.apache.commons.io.input.ProxyInputStream;

/** The body of a batch, which reports its arrival part by part. The primary then waits for a large one on a thin link. */
final class ArrivingBatch extends ProxyInputStream {

    /** A smaller batch crosses any link in time, and proves nothing about larger ones. */
    private static final int SMALL_BYTES = 16 * 1024;

    private final Runnable report;
    private final boolean isLarge;

    /** @param announcedBytes by the request. Counting the bytes instead would report the first part too late to prevent an election */
    ArrivingBatch(InputStream body, long announcedBytes, Runnable report) {
        super(body);
        this.report = report;
        this.isLarge = announcedBytes > SMALL_BYTES;
    }

    @Override
    protected void afterRead(int count) {
        if (count > 0 && isLarge) {
            report.run();
        }
    }
}
