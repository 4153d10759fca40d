package io.replicatedlog.system.promises;

import static io.replicatedlog.system.promises.ConditionsIT.OTHER_CHANGES;
import static io.replicatedlog.system.promises.ConditionsIT.OTHER_MEMBERS;
import static io.replicatedlog.system.promises.ConditionsIT.ROUTES;
import static io.replicatedlog.system.promises.ConditionsIT.TABLE;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.promises.ConditionsIT.Route;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The table of {@link ConditionsIT} is complete. */
class ConditionsTableTest {

    @Test
    void shouldHaveEveryRouteHeaderAndMemberInTheTable() {
        List<ApiDescription.Operation> appends = ApiDescription.operations()
                .filter(one -> !Set.of("GET", "HEAD").contains(one.method()) && !OTHER_CHANGES.contains(one.path()))
                .toList();
        Set<String> names = TABLE.stream()
                .flatMap(row -> row.parts().stream())
                .map(part -> part.split("[:;]")[0].replace("\"", ""))
                .collect(toSet());

        assertThat(appends.stream()
                        .flatMap(one -> one.consumes().keySet().stream().map(type -> new Route(one.path(), type))))
                .containsExactlyInAnyOrderElementsOf(ROUTES);
        assertThat(appends).allSatisfy(one -> assertThat(names).containsAll(one.requestHeaders()));
        assertThat(ApiDescription.DOCUMENT
                        .getValue("/components/schemas/Append/properties")
                        .asJsonObject()
                        .keySet())
                .filteredOn(member -> !OTHER_MEMBERS.contains(member))
                .isNotEmpty()
                .isSubsetOf(names);
    }
}
