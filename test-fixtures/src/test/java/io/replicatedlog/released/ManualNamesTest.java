package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManualNamesTest {

    @ParameterizedTest
    @CsvSource({
        "set `HTTP_PORT=9000`, HTTP_PORT, true",
        "set `HTTP_PORT=9000`, PORT, false",
        "see `retention-ms`, retention, false",
        "see `consumer.NAME.attempts`, attempts, true",
        "mount /data., /data, true",
        "block /api/v1/internal/channel, /api/v1/internal, false",
        "run /usr/local/bin/tool, /bin/tool, false"
    })
    void shouldFindOnlyWholeNames(String page, String name, boolean isFound) {
        assertThat(Manual.contains(page, name)).isEqualTo(isFound);
    }

    @ParameterizedTest
    @CsvSource({
        "io.replicatedlog.client.consumer.Delivery is a class, true",
        "io.replicatedlog.client.internal.http.Nodes is a class, false",
        "io.replicatedlog.postgres.service.PostgresJobs is a class, false",
        "io.replicatedlog.client.LogClient is a io.replicatedlog.client.service.Part, false"
    })
    void shouldShowOnlyThePackagesOfThePublicApi(String line, boolean isShown) {
        assertThat(Manual.showsPackagesOf(line)).isEqualTo(isShown);
    }
}
