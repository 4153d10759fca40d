package io.replicatedlog.system.producers;

import static io.replicatedlog.system.producers.BodiesIT.NOT_SENT;
import static io.replicatedlog.system.producers.BodiesIT.ROUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import io.replicatedlog.system.fixture.ShippedWar;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of {@link BodiesIT} is complete. */
@Tag("slow")
class BodiesTableTest {

    @Test
    void shouldHaveEveryRouteWithABodyInTheTable() throws IOException {
        Stream<String> routes = ShippedWar.classes("").stream()
                .filter(type -> type.isAnnotatedWith(jakarta.ws.rs.Path.class) && !type.isInterface())
                .flatMap(resource -> resource.getMethods().stream())
                .filter(method -> Stream.of(POST.class, PUT.class, PATCH.class).anyMatch(method::isAnnotatedWith))
                .map(method -> "/api" + path(method.getOwner()) + path(method));

        assertThat(routes)
                .hasSameElementsAs(Stream.concat(
                                ROUTES.stream().map(route -> route.path().split("\\?")[0]), NOT_SENT.stream())
                        .toList());
    }

    private static String path(HasAnnotations<?> element) {
        return element.tryGetAnnotationOfType(jakarta.ws.rs.Path.class)
                .map(jakarta.ws.rs.Path::value)
                .orElse("");
    }
}
