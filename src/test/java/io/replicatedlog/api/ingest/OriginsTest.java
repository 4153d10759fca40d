package io.replicatedlog.api.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.http.BadRequestProblem;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                  |                            | true
            events.example.com:80 |                            | true
            http://log:8080       |                            | true
            HTTPS://LOG:8080      |                            | true
            https://shop          | https://mail, https://shop | true
            https://shop          | *                          | true
            null                  |                            | false
            NULL                  | https://shop               | false
            ''                    |                            | false
            http://log            |                            | false
            http://log:80800      |                            | false
            http://shop           | https://shop               | false
            https://shop.evil     | https://shop               | false
            https://sho           | https://shop               | false
            """)
    void shouldAdmitOnlyPagesOfThisNodeAndOfTheAllowedOrigins(String origin, String allowed, boolean isAdmitted) {
        Throwable refusal = catchThrowable(() -> Origins.require(origin, "log:8080", Optional.ofNullable(allowed)));

        assertThat(refusal).matches(thrown -> isAdmitted ? thrown == null : thrown instanceof BadRequestProblem);
    }
}
