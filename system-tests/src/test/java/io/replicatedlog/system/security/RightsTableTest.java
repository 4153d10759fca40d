package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables of {@link RightsIT} and {@link TenantsIT} are complete. */
class RightsTableTest {

    @Test
    void shouldHaveEveryRouteInTheTable() {
        assertComplete(RightsIT.routes().toList());
    }

    @Test
    void shouldSendATenantsTokenToEveryEndpoint() {
        assertComplete(TenantsIT.requests().toList());
    }

    private static void assertComplete(List<String> rows) {
        assertThat(ApiDescription.operations()).allSatisfy(operation -> {
            String path = operation.path().replace("/api/v1", "").replaceAll("\\{\\w+}", "[^/ ]+");
            assertThat(rows)
                    .as(operation.path())
                    .anyMatch(row -> row.matches(operation.method() + " " + path + "[ ?].*"));
        });
    }
}
