package io.replicatedlog.api;

import static java.util.stream.Collectors.toCollection;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Refuses unknown and repeated query parameters, matrix parameters, and conditions that a change does not check, so that
 * a client does not believe that an ignored option was applied. Known are annotated parameters and those of {@link Reads}.
 * Calls between nodes are exempt, because a newer node may send more parameters. Thread-safe.
 */
@Provider
@Priority(Priorities.USER - 1) // before a filter of the platform that reads the URL
@ApplicationScoped
public class UnreadParameters implements ContainerRequestFilter {

    /** Browser libraries add this parameter, with the time, so that no cache answers. */
    private static final String CACHE_BUSTER = "_";

    /** The conditions that HTTP defines for requests that change something. */
    private static final List<String> CONDITIONS =
            List.of(HttpHeaders.IF_MATCH, HttpHeaders.IF_NONE_MATCH, HttpHeaders.IF_UNMODIFIED_SINCE);

    @Context
    private ResourceInfo resource;

    private final Map<Method, Set<String>> read = new ConcurrentHashMap<>();

    @Override
    public void filter(ContainerRequestContext request) {
        Map<String, List<String>> given = parameters(request);
        if (request.getUriInfo().getRequestUri().getRawPath().contains(";")) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "The path contains \";\"; no path has matrix parameters, and no name has this character");
        }
        if (!request.getMethod().equals(HttpMethod.GET) && !request.getMethod().equals(HttpMethod.HEAD)) {
            for (String condition : CONDITIONS) {
                if (request.getHeaderString(condition) != null) {
                    requireChecked(condition);
                }
            }
        }
        if (given.isEmpty()) {
            return;
        }
        Method method = resource.getResourceMethod();
        if (method.getDeclaringClass().isAnnotationPresent(FromNodes.class)) {
            return;
        }
        Set<String> known = known(method, request);
        given.forEach((name, values) -> {
            if (!known.contains(name) && !name.equals(CACHE_BUSTER)) {
                throw BadRequestProblem.unread(
                        name,
                        "this request accepts " + (known.isEmpty() ? "no parameters" : String.join(", ", known))
                                + "; JSON members belong in the body, such as {\"message\":\"hello\",\"w\":3}");
            }
            if (known.contains(name) && values.size() > 1 && !lists(method).contains(name)) {
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST,
                        "\"" + name + "\" is given " + values.size() + " times; send one value");
            }
        });
    }

    private static List<String> lists(Method method) {
        Reads reads = method.getAnnotation(Reads.class);
        return reads == null ? List.of() : List.of(reads.lists());
    }

    /** The parameters of a resource method, and those of the format of the request's body. */
    private Set<String> known(Method method, ContainerRequestContext request) {
        Set<String> known = read.computeIfAbsent(method, UnreadParameters::parameters);
        if (request.getProperty(Reads.OF_BODY) instanceof Reads body) {
            known = new TreeSet<>(known);
            known.addAll(List.of(body.query()));
        }
        return known;
    }

    private void requireChecked(String condition) {
        Reads reads = resource.getResourceMethod().getAnnotation(Reads.class);
        if (reads == null || !List.of(reads.headers()).contains(condition)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "This request cannot check " + condition
                            + ". Appends accept If-Match; for an empty stream, send If-None-Match: *"
                            + " to /api/v1/streams/NAME, or \"expect\":{\"NAME\":null} to /api/v1/append");
        }
    }

    /** Reads the URL first, so that a malformed one is reported here. */
    private static Map<String, List<String>> parameters(ContainerRequestContext request) {
        try {
            request.getUriInfo().getRequestUri();
            return request.getUriInfo().getQueryParameters();
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The Host header, or the URL, is malformed");
        }
    }

    private static Set<String> parameters(Method method) {
        Set<String> known = Stream.concat(
                        Stream.of(method.getParameters())
                                .flatMap(parameter -> Stream.ofNullable(parameter.getAnnotation(QueryParam.class)))
                                .map(QueryParam::value),
                        Stream.ofNullable(method.getAnnotation(Reads.class))
                                .flatMap(reads -> Stream.of(reads.query(), reads.lists()))
                                .flatMap(Stream::of))
                .collect(toCollection(TreeSet::new));
        if (method.getDeclaringClass().isAnnotationPresent(LogIds.Checked.class)) {
            known.add(LogIds.PARAMETER);
        }
        return known;
    }
}
