package io.replicatedlog.released;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.WithoutTests;
import io.replicatedlog.api.Signatures;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.system.fixture.ApiDescription;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/**
 * HTTP clients of the last release still find every path, parameter, member, status and type of problem.
 * {@code OpenApiTest} compares the description that this test reads with the resources.
 */
@Tag("slow")
class HttpApiTest {

    private static final String PROBLEM = "#/components/responses/problem";

    private final Map<String, Object> document = read();
    private final List<String> lines = new ArrayList<>();

    @Test
    void shouldStillHaveEveryDescribedOperation() {
        member(document, "paths")
                .forEach((path, methods) -> map(methods)
                        .forEach((method, operation) ->
                                describe(method.toUpperCase(Locale.ROOT) + " " + path, map(operation))));
        answered("problem", member(at(PROBLEM), "content"));
        for (ProblemType type : ProblemType.values()) {
            lines.add(type.uri() + " has status " + type.status());
        }

        ReleasedList.assertStillThere("http-api.txt", lines, HttpApiTest::isShown);
    }

    /** Includes the resources that the description omits, such as the testing API. */
    @Test
    void shouldStillHaveEveryResource() {
        List<String> resources = new ClassFileImporter()
                .withImportOption(new WithoutTests()).importPackages("io.replicatedlog").stream()
                        .filter(type -> type.isAnnotatedWith(Path.class) && !type.isInterface())
                        .map(JavaClass::reflect)
                        .flatMap(resource ->
                                Stream.of(resource.getDeclaredMethods()).flatMap(method -> describe(resource, method)))
                        .toList();

        ReleasedList.assertStillThere("http-resources.txt", resources, HttpApiTest::isShown);
    }

    /** A line is about the common form of problems, one type of problem, or an operation with its path. */
    private static boolean isShown(String line) {
        return line.startsWith("problem") || Manual.shows(line.split(" ")[line.startsWith("urn:") ? 0 : 1]);
    }

    private static Stream<String> describe(Class<?> resource, Method method) {
        Optional<String> verb = Stream.of(method.getAnnotations())
                .flatMap(annotation ->
                        Stream.ofNullable(annotation.annotationType().getAnnotation(HttpMethod.class)))
                .map(HttpMethod::value)
                .findFirst();
        List<String> types = Signatures.consumes(method).isEmpty() ? List.of("") : Signatures.consumes(method);
        return verb.stream()
                .flatMap(name -> types.stream().flatMap(type -> {
                    String operation =
                            name + " /api" + path(resource) + path(method) + (type.isEmpty() ? "" : " with " + type);
                    return Stream.concat(
                            Stream.of(operation),
                            Signatures.parameters(method, type).map(parameter -> operation + " has " + parameter));
                }));
    }

    private static String path(AnnotatedElement element) {
        Path path = element.getAnnotation(Path.class);
        return path == null ? "" : path.value();
    }

    private void describe(String operation, Map<String, Object> described) {
        lines.add(operation);
        List<String> required = new ArrayList<>();
        for (Object one : list(described, "parameters")) {
            Map<String, Object> parameter = resolve(one);
            String name = parameter.get("in") + " " + parameter.get("name");
            accepted(operation + " " + name, parameter.get("schema"));
            if (Boolean.TRUE.equals(parameter.get("required"))) {
                required.add(name);
            }
        }
        lines.add(operation + " needs of parameters " + required);
        member(member(described, "requestBody"), "content")
                .forEach((type, content) ->
                        accepted(operation + " " + type, map(content).get("schema")));
        member(described, "responses").forEach((status, response) -> {
            String answer = operation + " " + status;
            if (PROBLEM.equals(map(response).get("$ref"))) {
                lines.add(answer + " problem");
            } else {
                lines.add(answer);
                member(resolve(response), "headers").keySet().forEach(name -> lines.add(answer + " header " + name));
                answered(answer, member(resolve(response), "content"));
                answered(answer, member(resolve(response), "x-streamed-content"));
            }
        });
    }

    private void answered(String answer, Map<String, Object> content) {
        content.forEach((type, form) -> answered(answer + " " + type, map(form).get("schema")));
    }

    /** Answers may get more members; members that are always present must remain so. */
    private void answered(String where, Object schema) {
        Map<String, Object> resolved = resolve(schema);
        List<Object> alternatives = list(resolved, "oneOf");
        for (int i = 0; i < alternatives.size(); i++) {
            answered(where + " (" + (i + 1) + ")", alternatives.get(i));
        }
        if (alternatives.isEmpty()) {
            lines.add(where + ": " + resolved.get("type"));
        }
        Stream.of("required", "x-required-by-default")
                .flatMap(kind -> list(resolved, kind).stream())
                .forEach(name -> lines.add(where + "." + name + " is always there"));
        member(resolved, "properties").forEach((name, property) -> answered(where + "." + name, property));
        if (resolved.containsKey("items")) {
            answered(where + "[]", resolved.get("items"));
        }
    }

    /** Requests may accept more values and members, but must not require more. */
    private void accepted(String where, Object schema) {
        Map<String, Object> resolved = resolve(schema);
        list(resolved, "oneOf").forEach(alternative -> accepted(where, alternative));
        Stream.of("type", "x-number")
                .filter(resolved::containsKey)
                .forEach(kind -> lines.add(where + " takes " + resolved.get(kind)));
        list(resolved, "x-words").forEach(word -> lines.add(where + " takes string"));
        list(resolved, "enum").forEach(value -> lines.add(where + " takes " + value));
        if (resolved.containsKey("properties")) {
            lines.add(where + " needs " + new TreeSet<>(list(resolved, "required")));
        }
        member(resolved, "properties").forEach((name, property) -> accepted(where + "." + name, property));
        if (resolved.containsKey("items")) {
            accepted(where + "[]", resolved.get("items"));
        }
    }

    private Map<String, Object> resolve(Object element) {
        Object reference = map(element).get("$ref");
        return reference == null ? map(element) : resolve(at((String) reference));
    }

    private Map<String, Object> at(String reference) {
        Map<String, Object> found = document;
        for (String name : reference.substring(2).split("/")) {
            found = member(found, name);
        }
        return found;
    }

    private static Map<String, Object> member(Map<String, Object> parent, String name) {
        return map(parent.getOrDefault(name, Map.of()));
    }

    @SuppressWarnings("unchecked") // of YAML
    private static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    private static List<Object> list(Map<String, Object> parent, String name) {
        return List.copyOf((List<?>) parent.getOrDefault(name, List.of()));
    }

    private static Map<String, Object> read() {
        return new Yaml().load(ApiDescription.DOCUMENT.toString());
    }
}
