package io.replicatedlog.system.security;

import static io.replicatedlog.system.security.RightsIT.routes;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import org.junit.jupiter.api.Test;

/** The table of {@link RightsIT} is complete. */
class RightsTableTest {

    @Test
    void shouldHaveEveryRouteInTheTable() {
        assertThat(ApiDescription.operations()).allSatisfy(operation -> {
            String path = operation.path().replace("/api/v1", "").replaceAll("\\{\\w+}", "[^/ ]+");
            assertThat(routes())
                    .as(operation.path())
                    .anyMatch(row -> row.matches(operation.method() + " " + path + "[ ?].*"));
        });
    }
}
