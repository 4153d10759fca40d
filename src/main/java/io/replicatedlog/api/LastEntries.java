package io.replicatedlog.api;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.log.LastEntry;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The header with a {@link LastEntry}, in requests and in answers. */
public final class LastEntries {
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})@([0-9]{1,18})");

    private LastEntries() {}

    /**
     * Must be called on the request's own thread.
     *
     * @throws BadRequestProblem if the header names no entry
     */
    public static Optional<LastEntry> of(HttpServletRequest request) {
        return Optional.ofNullable(request.getHeader(LastEntry.HEADER))
                .map(String::strip)
                .map(LastEntries::parse);
    }

    private static LastEntry parse(String value) {
        if (LastEntry.START.toString().equals(value)) {
            return LastEntry.START;
        }
        Matcher parts = TEXT.matcher(value);
        if (!parts.matches()) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    LastEntry.HEADER
                            + " must be the offset and the epoch of a committed entry, such as 17@1798700000000, or \"start\"");
        }
        return new LastEntry(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
    }
}
