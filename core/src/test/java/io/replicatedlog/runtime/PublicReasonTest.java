package io.replicatedlog.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PublicReasonTest {

    @ParameterizedTest
    @EnumSource
    void shouldReportEachCauseWithoutItsDetails(Cause cause) {
        ReadOnlyMode mode = new ReadOnlyMode();
        List.of(Cause.values()).forEach(mode::leave);
        assertThat(mode.publicReason()).isEmpty();

        mode.enter(cause, "https://internal:8443");

        assertThat(mode.publicReason().orElseThrow()).isNotBlank().doesNotContain("internal");
    }
}
