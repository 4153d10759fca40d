package io.replicatedlog.log;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A consumer's record of an entry that it has set aside. The record may repeat the message, so it is erased with that entry.
 * {@code docs/positions.md} has the format.
 *
 * @param offset of the record
 * @param original the offset of the entry
 * @param stream of the entry
 */
public record FailedCopy(long offset, long original, String stream) {

    private static final Pattern START = Pattern.compile(
            "\\s*\\{\\s*\"stream\"\\s*:\\s*\"([^\"]{1,200})\"\\s*,\\s*\"offset\"\\s*:\\s*([0-9]{1,18})\\s*[,}]");

    /** Empty for any other entry, also for an erased record. */
    public static Optional<FailedCopy> of(Entry entry) {
        Matcher start = START.matcher(entry.message());
        return entry.stream().startsWith(StreamName.FAILED) && start.lookingAt()
                ? Optional.of(new FailedCopy(entry.offset(), Long.parseLong(start.group(2)), start.group(1)))
                        .filter(copy -> copy.original < copy.offset)
                : Optional.empty();
    }
}
