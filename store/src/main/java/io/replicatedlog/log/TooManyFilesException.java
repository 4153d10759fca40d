package io.replicatedlog.log;

import java.io.IOException;

/** No file descriptor is free. The operation has changed no stored data, and says nothing about the health of the disk. */
public final class TooManyFilesException extends IOException {
    private static final long serialVersionUID = 1L;

    public TooManyFilesException(String file, Throwable cause) {
        super("too many open files: " + file + "; if this lasts, raise the limit (ulimit -n)", cause);
    }
}
