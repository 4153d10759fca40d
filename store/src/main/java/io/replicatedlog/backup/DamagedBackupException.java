package io.replicatedlog.backup;

import java.io.IOException;

/** The file is not a backup, or differs from what was written. The message completes "the file is …". */
public final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    private DamagedBackupException(String message) {
        super(message);
    }

    static DamagedBackupException at(long position, String what) {
        return new DamagedBackupException(
                position == 0
                        ? "not a backup of a log, or damaged at its first byte"
                        : "damaged at byte " + position + ", " + what);
    }
}
