package io.replicatedlog.api.read;

import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.Place;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of a server-sent event: {@code OFFSET@EPOCH/LOG}, and in a restored log a semicolon and its forks. {@code EventSource} sends nothing else when it reconnects, so the id has what
 * other clients send in headers.
 *
 * @param offset the one before the client's next entry
 * @param last the entry at that offset; empty unless it is known to be committed
 * @param place empty for a plain offset
 */
record EventId(long offset, Optional<LastEntry> last, Optional<Place> place) {

    private static final Pattern TEXT = Pattern.compile("(-1|[0-9]{1,18})(?:(?:@([0-9]{1,18}))?/(.{36})(?:;(.+))?)?");

    /**
     * @param parameter counts without the header, which replacements of EventSource cannot send
     * @throws BadRequestProblem if the value is no id
     */
    static Optional<EventId> of(String header, String parameter) {
        return Optional.ofNullable(header == null ? parameter : header).map(EventId::parse);
    }

    private static EventId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    ReadParameters.LAST_EVENT_ID + " must be the id of an event, or a whole number from -1 on");
        }
        long offset = Long.parseLong(parts.group(1));
        return new EventId(
                offset,
                Optional.ofNullable(parts.group(2)).map(epoch -> new LastEntry(offset, Long.parseLong(epoch))),
                Optional.ofNullable(parts.group(3))
                        .flatMap(logId -> LogIds.place(
                                (parts.group(4) == null ? "" : parts.group(4) + ",") + (offset + 1) + "/" + logId)));
    }

    /**
     * Writes the ids of one moment.
     *
     * @param suffix the slash, the log and its forks; empty for plain offsets
     */
    record Format(String suffix, Log log, long committed) {

        static final Format PLAIN = new Format("", null, 0);

        static Format of(UUID logId, Lineage lineage, Log log, long committed) {
            return new Format("/" + logId + (lineage.isEmpty() ? "" : ";" + lineage), log, committed);
        }

        String of(long offset, long epoch) {
            return offset < committed ? offset + "@" + epoch + suffix : offset + suffix;
        }

        String of(long offset) {
            OptionalLong epoch = offset >= 0 && offset < committed ? log.epochAt(offset) : OptionalLong.empty();
            return epoch.isPresent() ? of(offset, epoch.getAsLong()) : offset + suffix;
        }
    }
}
