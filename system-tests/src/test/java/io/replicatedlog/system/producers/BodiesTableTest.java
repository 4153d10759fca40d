package io.replicatedlog.system.producers;

import static io.replicatedlog.system.producers.BodiesIT.NOT_SENT;
import static io.replicatedlog.system.producers.BodiesIT.ROUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.WithoutTests;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of {@link BodiesIT} is complete. */
class BodiesTableTest {

    @Test
    void shouldHaveEveryRouteWithABodyInTheTable() {
        Stream<String> routes = new ClassFileImporter()
                .withImportOption(new WithoutTests()).importPackages("io.replicatedlog").stream()
                        .filter(type -> type.isAnnotatedWith(jakarta.ws.rs.Path.class) && !type.isInterface())
                        .map(JavaClass::reflect)
                        .flatMap(resource -> Stream.of(resource.getDeclaredMethods()))
                        .filter(method ->
                                Stream.of(POST.class, PUT.class, PATCH.class).anyMatch(method::isAnnotationPresent))
                        .map(method -> "/api" + path(method.getDeclaringClass()) + path(method));

        assertThat(routes)
                .hasSameElementsAs(Stream.concat(
                                ROUTES.stream().map(route -> route.path().split("\\?")[0]), NOT_SENT.stream())
                        .toList());
    }

    private static String path(AnnotatedElement element) {
        jakarta.ws.rs.Path path = element.getAnnotation(jakarta.ws.rs.Path.class);
        return path == null ? "" : path.value();
    }
}
