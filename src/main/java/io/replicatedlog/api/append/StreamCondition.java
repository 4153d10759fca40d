package io.replicatedlog.api.append;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.AppendStreams;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What an append to one stream expects of it, from its headers.
 *
 * @param expected as in {@link AppendStreams}; empty for no condition
 */
record StreamCondition(OptionalLong expected) {

    /**
     * Parses the headers, each of which may be absent.
     *
     * @param ifMatches {@code "17"}: the stream has no entry at or after this offset
     * @param ifNoneMatches {@code *}: the stream is empty
     * @throws BadRequestProblem if a header is malformed, or both are there
     */
    static StreamCondition parse(List<String> ifMatches, List<String> ifNoneMatches) {
        if (ifNoneMatches.isEmpty()) {
            Set<Long> ends = AppendCondition.ends(ifMatches);
            boolean isAny = ends.isEmpty() && !ifMatches.isEmpty(); // "*" would ask for a stream with entries
            if (isAny || ends.stream().anyMatch(end -> end < 0)) {
                throw new BadRequestProblem(
                        ProblemType.INVALID_CONDITION,
                        "If-Match must be the \"next\" of an earlier read of the stream in quotes, such as If-Match: \"17\"");
            }
            return new StreamCondition(ends.stream().mapToLong(Long::longValue).max());
        }
        if (!ifMatches.isEmpty()
                || ifNoneMatches.size() > 1
                || !ifNoneMatches.get(0).strip().equals("*")) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "Send If-None-Match: * to append only to an empty stream, or If-Match with the \"next\" of an earlier read");
        }
        return new StreamCondition(OptionalLong.of(AppendStreams.EMPTY));
    }
}
