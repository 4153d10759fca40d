package io.replicatedlog.backup;

import io.replicatedlog.log.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Distinguishes a damaged file from an interrupted one. Both become invalid at some position: an interrupted file where
 * the transfer ended or, after a power cut, where zeros replace bytes that never reached the disk. Only a damaged file
 * has the header or the end of another part after that position.
 */
final class LaterPart {

    private static final int WINDOW_BYTES = 1024 * 1024;

    private LaterPart() {}

    /** @param backup that has read the file up to the first invalid position, at least into its first part */
    static boolean isIn(FileChannel in, BackupReader backup) throws IOException {
        long position = backup.position();
        long size = in.size();
        if (size - position >= Part.END_BYTES
                && isDamagedEnd(read(in, size - Part.END_BYTES, Part.END_BYTES), backup.expectedEnd())) {
            return true;
        }
        long end = backup.content().orElseThrow().end();
        long mostEnd = end + (size - position) / RecordFormat.HEADER_BYTES;
        for (long from = position; from < size; from += WINDOW_BYTES) {
            // Windows overlap, because a header or an end may cross a border.
            ByteBuffer window = read(in, from, WINDOW_BYTES + Part.BEGIN_BYTES - 1);
            for (int at = 0; at <= window.limit() - Part.END_BYTES; at++) {
                if (isBeginning(window, at) || from + at > position && isEnd(window, at, end, mostEnd)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Compares the last bytes of the file with the expected end. In a damaged end, the magic number or all the rest is
     * intact; in an interrupted one, the rest is zeros.
     */
    private static boolean isDamagedEnd(ByteBuffer last, ByteBuffer expected) {
        int differs = last.mismatch(expected);
        boolean isWrittenInPart = differs >= 0
                && last.slice(differs, Part.END_BYTES - differs).equals(ByteBuffer.allocate(Part.END_BYTES - differs));
        int magic = Integer.BYTES;
        return !isWrittenInPart
                && (last.getInt(0) == Part.END
                        || last.slice(magic, Part.END_BYTES - magic)
                                .equals(expected.slice(magic, Part.END_BYTES - magic)));
    }

    private static boolean isBeginning(ByteBuffer window, int at) {
        return Part.isBeginning(window.getInt(at))
                && at + Part.BEGIN_BYTES <= window.limit()
                && Part.isHeader(window.slice(at, Part.BEGIN_BYTES));
    }

    /** A message may contain the magic number, but hardly with a valid offset after it. */
    private static boolean isEnd(ByteBuffer window, int at, long leastEnd, long mostEnd) {
        return window.getInt(at) == Part.END
                && leastEnd <= window.getLong(at + Integer.BYTES)
                && window.getLong(at + Integer.BYTES) <= mostEnd;
    }

    private static ByteBuffer read(FileChannel in, long from, int most) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(most, in.size() - from));
        while (bytes.hasRemaining() && in.read(bytes, from + bytes.position()) >= 0) {
            // A read may return fewer bytes than requested.
        }
        return bytes.flip();
    }
}
