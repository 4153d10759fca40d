package io.replicatedlog.api.ingest;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.util.Optional;
import java.util.stream.Stream;

/** Browsers send text and forms to other sites without asking them first. Without this check, any page could store events. */
final class Origins {

    private Origins() {}

    /**
     * @param origin the header; {@code null} if it is absent
     * @param allowed the origins that CORS allows, comma-separated
     * @throws BadRequestProblem if the origin is neither this node's nor allowed
     */
    static void require(String origin, String host, Optional<String> allowed) {
        // A sender of CloudEvents names its host, without a scheme. A browser sends a URL, or "null".
        boolean isAllowed = origin == null
                || origin.matches("[A-Za-z0-9._-]+(:[0-9]+)?") && !"null".equalsIgnoreCase(origin)
                || Stream.concat(
                                Stream.of("http://" + host, "https://" + host),
                                allowed.stream().flatMap(list -> Stream.of(list.split(","))))
                        .map(String::strip)
                        .anyMatch(one -> "*".equals(one) || one.equalsIgnoreCase(origin));
        if (!isAllowed) {
            throw new BadRequestProblem(
                    ProblemType.FORBIDDEN,
                    "Pages of this Origin may not store events; CORS_ALLOWED_ORIGINS lists those that may");
        }
    }
}
