package io.replicatedlog.api.ingest;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The parameter {@code headers}: request headers that are stored beside each event. */
final class KeptHeaders {

    /** Every reader of the stream would get the sender's rights. */
    private static final Set<String> CREDENTIALS = Set.of("authorization", "proxy-authorization", "cookie");

    private KeptHeaders() {}

    /**
     * @param names comma-separated
     * @param request returns the values of a header; {@code null} or none if it is absent
     * @return the values of those that the request has, by their names in lower case
     * @throws BadRequestProblem if a name is invalid, or that of a credential
     */
    static Map<String, String> of(String names, Function<String, List<String>> request) {
        Map<String, String> kept = new LinkedHashMap<>();
        for (String given : names.split(",", -1)) {
            String name = given.strip().toLowerCase(Locale.ROOT);
            if (!name.matches("[a-z0-9_.-]+") || CREDENTIALS.contains(name)) {
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST,
                        "\"headers\" must be comma-separated names of headers, without Authorization,"
                                + " Proxy-Authorization and Cookie");
            }
            List<String> values = request.apply(name);
            if (values != null && !values.isEmpty()) {
                kept.computeIfAbsent(name, any -> BodyText.ofHeader(String.join(", ", values)));
            }
        }
        return kept;
    }
}
