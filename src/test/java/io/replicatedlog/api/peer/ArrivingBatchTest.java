package io.replicatedlog.api.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArrivingBatchTest {

    @ParameterizedTest
    @CsvSource({"16384, 0", "16385, 1"})
    void shouldReportTheFirstPartOfALargeBatchOnly(int bytes, int expected) throws IOException {
        AtomicInteger reports = new AtomicInteger();

        try (InputStream body =
                new ArrivingBatch(new ByteArrayInputStream(new byte[bytes]), bytes, reports::incrementAndGet)) {
            assertThat(body.read(new byte[512])).isEqualTo(512);
        }

        assertThat(reports).hasValue(expected);
    }
}
