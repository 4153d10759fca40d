package io.replicatedlog.system.promises;

import static io.replicatedlog.system.promises.StreamedAnswersIT.NOT_STREAMED;
import static io.replicatedlog.system.promises.StreamedAnswersIT.STREAMED;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.promises.StreamedAnswersIT.Answer;
import org.junit.jupiter.api.Test;

/** The table of {@link StreamedAnswersIT} is complete. */
class StreamedAnswersTableTest {

    @Test
    void shouldHaveEveryAnswerInTheTable() {
        assertThat(ApiDescription.operations()
                        .filter(operation ->
                                operation.method().equals("GET") && !NOT_STREAMED.contains(operation.path()))
                        .flatMap(operation ->
                                operation.produces().keySet().stream().map(type -> new Answer(operation.path(), type))))
                .containsExactlyInAnyOrderElementsOf(STREAMED);
    }
}
