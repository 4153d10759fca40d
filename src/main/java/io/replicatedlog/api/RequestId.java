package io.replicatedlog.api;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a forwarded request, so that its receiver recognises a duplicate.
 *
 * @param sender random, and new after each start of the forwarding node
 * @param number counts that node's requests from 0
 */
record RequestId(String sender, long number) {

    static final String HEADER = "Replicated-Log-Request";

    private static final Pattern TEXT = Pattern.compile("([0-9a-f-]{1,36})/(\\d{1,18})");

    /** @return empty if the header is missing ({@code null}), or has another form */
    static Optional<RequestId> parse(String header) {
        return Optional.ofNullable(header)
                .map(TEXT::matcher)
                .filter(Matcher::matches)
                .map(parts -> new RequestId(parts.group(1), Long.parseLong(parts.group(2))));
    }

    @Override
    public String toString() {
        return sender + "/" + number;
    }
}
