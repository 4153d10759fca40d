package io.replicatedlog.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code IngestIT} reads such a status line from a node. */
class ReasonPhrasesTest {

    @Test
    void shouldNameEveryStatusOfAProblemThatIsNewerThanRfc2616() {
        assertThat(Stream.of(ProblemType.values()).map(ProblemType::status))
                .filteredOn(status -> status > 417 && status < 500 || status > 505)
                .hasSameElementsAs(ReasonPhrases.MISSING.keySet());
    }
}
