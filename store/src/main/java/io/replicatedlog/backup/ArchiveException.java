package io.replicatedlog.backup;

import java.io.IOException;

/** A fault of an archive that only an operator can resolve: a missing, damaged or foreign part, or a gap. */
public final class ArchiveException extends IOException {
    private static final long serialVersionUID = 1L;

    ArchiveException(String message) {
        super(message);
    }

    ArchiveException(String message, Throwable cause) {
        super(message, cause);
    }
}
