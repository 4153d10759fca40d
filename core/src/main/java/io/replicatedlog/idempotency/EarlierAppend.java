package io.replicatedlog.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import java.util.Arrays;
import java.util.Optional;

/**
 * The append that the log has under a key.
 *
 * @param last the offset of its last entry
 * @param timestamp of its entries
 * @param isSame whether the new append has the same messages and streams, as far as they are neither erased nor trimmed
 * @param isWhole whether none of its messages is erased or trimmed
 */
public record EarlierAppend(long last, int count, long timestamp, boolean isSame, boolean isWhole) {

    long first() {
        return last - count + 1;
    }

    /** Reads the append that ends at an offset. Empty if it is trimmed, or if only the hash of its key is the same. */
    static Optional<EarlierAppend> read(Log log, long last, KeyedAppend again) {
        try {
            return compare(log, last, again);
        } catch (TrimmedException e) {
            return last < e.start() ? Optional.empty() : read(log, last, again);
        }
    }

    private static Optional<EarlierAppend> compare(Log log, long last, KeyedAppend again) {
        Records end = log.read(last, 1, 1);
        if (end.isEmpty() || !Entry.fingerprint(end.headerAt(last).key()).equals(Entry.fingerprint(again.key()))) {
            return Optional.empty();
        }
        int count = RecordFormat.index(end.headerAt(last).group()) + 1;
        long first = last - count + 1;
        boolean isSame = count == again.messages().size() && isSame(end.entryAt(last), again, count - 1);
        long next = Math.max(first, log.start());
        boolean isWhole = next == first && end.kindAt(last) != Entry.Kind.ERASED;
        while (isSame && next < last) {
            Records page = LogPages.next(log, next, last);
            isSame = !page.isEmpty();
            for (; isSame && next < page.end(); next++) {
                isSame = isSame(page.entryAt(next), again, (int) (next - first));
                isWhole &= page.kindAt(next) != Entry.Kind.ERASED;
            }
        }
        return Optional.of(new EarlierAppend(last, count, end.timestampAt(last), isSame, isWhole));
    }

    /** An erased entry still has its stream. */
    private static boolean isSame(Entry entry, KeyedAppend again, int index) {
        return entry.stream()
                        .equals(again.streams().isEmpty() ? "" : again.streams().get(index))
                && (entry.kind() == Entry.Kind.ERASED
                        || Arrays.equals(
                                entry.message().getBytes(UTF_8),
                                again.messages().get(index)));
    }
}
