package io.replicatedlog.api;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.WithoutTests;
import io.replicatedlog.channel.ChannelClient;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.protocol.Batch;
import jakarta.annotation.security.RolesAllowed;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.io.InputStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The operations of the HTTP API, read from the annotations of the resources. */
final class Operations {

    /** Paths that only nodes call. */
    private static final Set<String> HIDDEN = Set.of(
            "POST /api/v1/internal/replicate " + Batch.MEDIA_TYPE,
            "GET /api/v1/internal/records ",
            "GET /api/v1/internal/committed ",
            "POST /api/v1/internal/site application/json",
            "GET /api/v1/internal/ages ");

    /** The path of the testing API, which is hidden from clients unless it is enabled. */
    private static final String TESTING_API = "/test";

    /** Problems that do not follow from an operation's annotations; see {@link Operation#problems}. */
    private static final Map<String, Set<ProblemType>> PROBLEMS =
            """
            POST /api/v1/append: INVALID_MESSAGE INVALID_WRITE_CONCERN INVALID_STREAM INVALID_CONDITION INVALID_TIMEOUT END_MOVED \
                TOO_MANY_STREAMS KEY_REUSED KEY_FORGOTTEN TOO_MANY_WAITING STORAGE_FAILED READ_ONLY STOPPING PRIMARY_UNKNOWN \
                OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/streams/{name}: INVALID_MESSAGE INVALID_WRITE_CONCERN INVALID_STREAM INVALID_CONDITION INVALID_TIMEOUT \
                END_MOVED TOO_MANY_STREAMS KEY_REUSED KEY_FORGOTTEN TOO_MANY_WAITING STORAGE_FAILED READ_ONLY STOPPING \
                PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/appends: INVALID_MESSAGE INVALID_CONDITION TOO_MANY_WAITING READ_ONLY STOPPING PRIMARY_UNKNOWN OUTCOME_UNKNOWN
            GET /api/v1/streams: TOO_MANY_READERS STORAGE_FAILED
            GET /api/v1/streams/{name}: INVALID_STREAM STORAGE_FAILED TRIMMED TOO_MANY_READERS PRIMARY_UNKNOWN
            HEAD /api/v1/streams/{name}: INVALID_STREAM STORAGE_FAILED TRIMMED TOO_MANY_READERS PRIMARY_UNKNOWN
            GET /api/v1/backup: NOT_FOUND BEYOND_COMMITTED TRIMMED STORAGE_FAILED TOO_MANY_READERS PRIMARY_UNKNOWN
            GET /api/v1/ages: NOT_FOUND STORAGE_FAILED
            GET /api/v1/history: PRIMARY_UNKNOWN STANDBY
            POST /api/v1/backup/result: NOT_FOUND STORAGE_FAILED
            GET /api/v1/messages: TOO_MANY_READERS STORAGE_FAILED TRIMMED PRIMARY_UNKNOWN
            GET /api/v1/entries: STORAGE_FAILED TRIMMED TOO_MANY_READERS PRIMARY_UNKNOWN
            HEAD /api/v1/entries: TOO_MANY_READERS PRIMARY_UNKNOWN TRIMMED
            HEAD /api/v1/messages: TRIMMED PRIMARY_UNKNOWN
            GET /api/v1/entries/{offset}: TOO_MANY_READERS STORAGE_FAILED NOT_FOUND TRIMMED
            POST /api/v1/trim: BEYOND_COMMITTED CANNOT_TRIM TOO_MANY_WAITING STORAGE_FAILED READ_ONLY PRIMARY_UNKNOWN \
                OUTCOME_UNKNOWN LOG_FULL
            GET /api/v1/rules: STORAGE_FAILED READ_ONLY PRIMARY_UNKNOWN
            POST /api/v1/rules: CANNOT_CHANGE_RULES TOO_MANY_WAITING STORAGE_FAILED READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/erase: INVALID_STREAM BEYOND_COMMITTED CANNOT_ERASE NOTHING_TO_ERASE TRIMMED TOO_MANY_WAITING \
                STORAGE_FAILED READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            GET /api/v1/consumers: TOO_MANY_READERS READ_ONLY PRIMARY_UNKNOWN
            GET /api/v1/consumers/{name}: TOO_MANY_READERS INVALID_STREAM NO_SUCH_CONSUMER READ_ONLY PRIMARY_UNKNOWN
            DELETE /api/v1/consumers/{name}: INVALID_STREAM NO_SUCH_CONSUMER CANNOT_CHANGE_CONSUMER TOO_MANY_WAITING \
                READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/consumers/{name}/set-aside: INVALID_STREAM NO_SUCH_CONSUMER CANNOT_CHANGE_CONSUMER TOO_MANY_WAITING \
                READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/consumers/{name}/retry: INVALID_STREAM NO_SUCH_CONSUMER CANNOT_CHANGE_CONSUMER TOO_MANY_WAITING \
                READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/consumers/{name}/dismiss: INVALID_STREAM NO_SUCH_CONSUMER CANNOT_CHANGE_CONSUMER TOO_MANY_WAITING \
                READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/consumers/{name}/rewind: INVALID_STREAM NO_SUCH_CONSUMER CANNOT_CHANGE_CONSUMER TOO_MANY_WAITING \
                READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN LOG_FULL
            POST /api/v1/consumers/{name}/errors: INVALID_STREAM READ_ONLY PRIMARY_UNKNOWN OUTCOME_UNKNOWN
            POST /api/v1/site: CANNOT_CHANGE_SITE STORAGE_FAILED OUTCOME_UNKNOWN
            GET /api/v1/ready: NOT_READY
            GET /api/v1/cluster/primary: PRIMARY_UNKNOWN
            POST /api/v1/cluster/primary: NOT_FOUND CANNOT_LEAD READ_ONLY TOO_MANY_WAITING PRIMARY_UNKNOWN OUTCOME_UNKNOWN
            POST /api/v1/cluster/nodes: MEMBERS_UNCHANGED READ_ONLY TOO_MANY_WAITING STORAGE_FAILED PRIMARY_UNKNOWN \
                OUTCOME_UNKNOWN
            DELETE /api/v1/cluster/nodes: NOT_FOUND MEMBERS_UNCHANGED READ_ONLY STORAGE_FAILED PRIMARY_UNKNOWN OUTCOME_UNKNOWN
            POST /api/v1/internal/replicate: INVALID_MESSAGE FOREIGN_LOG FENCED LED NOT_A_MEMBER DIVERGED \
                STORAGE_FAILED LOG_FULL
            POST /api/v1/internal/promise: STORAGE_FAILED FENCED LED NOT_A_MEMBER MEMBERS_CHANGED
            POST /api/v1/internal/question: FOREIGN_LOG NOT_A_MEMBER MEMBERS_CHANGED LED FURTHER NOT_READY
            POST /api/v1/internal/stand: FENCED STORAGE_FAILED
            POST /api/v1/internal/read-index: TOO_MANY_READERS PRIMARY_UNKNOWN
            """.lines().map(line -> line.split(": +")).collect(toMap(line -> line[0], line -> problems(line[1])));

    private Operations() {}

    private static Set<ProblemType> problems(String names) {
        return Stream.of(names.split(" +")).map(ProblemType::valueOf).collect(toSet());
    }

    /** The operations that {@code META-INF/openapi.yaml} must describe. */
    static List<Operation> described() {
        return new ClassFileImporter()
                .withImportOption(new WithoutTests()).importPackages("io.replicatedlog").stream()
                        .filter(type -> type.isAnnotatedWith(Path.class) && !type.isInterface())
                        .map(JavaClass::reflect)
                        .filter(resource -> Stream.of(TESTING_API, ChannelClient.PATH)
                                .noneMatch(hidden -> path(resource).startsWith(hidden)))
                        .flatMap(Operations::of)
                        .toList();
    }

    private static Stream<Operation> of(Class<?> resource) {
        return Stream.of(resource.getDeclaredMethods())
                .filter(method -> httpMethod(method).isPresent())
                .filter(method ->
                        !HIDDEN.contains(name(resource, method) + " " + String.join(",", Signatures.consumes(method))))
                .collect(groupingBy(method -> name(resource, method), TreeMap::new, toList()))
                .entrySet()
                .stream()
                .map(operation -> new Operation(operation.getKey(), resource, operation.getValue()));
    }

    /**
     * One method of one path.
     *
     * @param name such as {@code GET /api/v1/messages}
     * @param forms the Java methods
     */
    record Operation(String name, Class<?> resource, List<Method> forms) {

        String method() {
            return name.substring(0, name.indexOf(' '));
        }

        String path() {
            return name.substring(name.indexOf(' ') + 1);
        }

        /** The parameters in the form {@code query from}. */
        Set<String> parameters() {
            return forms.stream()
                    .flatMap(form -> Signatures.parameters(form, ""))
                    .collect(toCollection(TreeSet::new));
        }

        /** The media types of the body. */
        Set<String> consumes() {
            return forms.stream()
                    .flatMap(form -> Signatures.consumes(form).stream())
                    .collect(toSet());
        }

        /** The problems that this operation may return. */
        Set<ProblemType> problems() {
            Set<ProblemType> problems = EnumSet.of(ProblemType.INTERNAL);
            if (resource.isAnnotationPresent(FromNodes.class)) {
                problems.add(ProblemType.UNAUTHORIZED);
            }
            if (resource.isAnnotationPresent(RolesAllowed.class)
                    || forms.stream().anyMatch(form -> form.isAnnotationPresent(RolesAllowed.class))) {
                problems.addAll(EnumSet.of(ProblemType.UNAUTHORIZED, ProblemType.FORBIDDEN, ProblemType.WRONG_LOG));
            }
            if (!resource.isAnnotationPresent(FromNodes.class)) {
                problems.add(ProblemType.BAD_REQUEST); // for an unknown parameter, at least
            }
            if (parameters().contains("header " + LogIds.HEADER)
                    || parameters().contains("header " + LastEntry.HEADER)) {
                problems.add(ProblemType.LOG_REPLACED);
            }
            if (resource.isAnnotationPresent(LogIds.Checked.class)) {
                problems.add(ProblemType.NOT_READY);
            }
            if (!consumes().isEmpty()) {
                problems.add(ProblemType.UNSUPPORTED_MEDIA_TYPE);
            }
            if (forms.stream()
                    .anyMatch(form -> List.of(form.getParameterTypes()).contains(InputStream.class))) {
                problems.addAll(EnumSet.of(ProblemType.BAD_REQUEST, ProblemType.TOO_SLOW, ProblemType.TOO_LARGE));
                problems.add(
                        resource.isAnnotationPresent(FromNodes.class)
                                ? ProblemType.OVERLOADED
                                : ProblemType.TOO_MANY_WAITING);
            }
            problems.addAll(PROBLEMS.getOrDefault(name, Set.of()));
            return problems;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static String name(Class<?> resource, Method method) {
        return httpMethod(method).orElseThrow() + " /api" + path(resource) + path(method);
    }

    private static String path(AnnotatedElement element) {
        Path path = element.getAnnotation(Path.class);
        return path == null ? "" : path.value();
    }

    private static Optional<String> httpMethod(Method method) {
        return Stream.of(method.getAnnotations())
                .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
                .flatMap(Stream::ofNullable)
                .map(HttpMethod::value)
                .findFirst();
    }
}
