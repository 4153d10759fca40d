package io.replicatedlog.api.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class WarmUpTest {

    @Test
    void shouldHaveNoPathOutsideOfTheWarmUp() {
        assertThatExceptionOfType(BadRequestProblem.class)
                .isThrownBy(() -> new WarmUp().append(InputStream.nullInputStream()))
                .satisfies(refusal -> assertThat(refusal.type()).isEqualTo(ProblemType.NOT_FOUND));
    }
}
