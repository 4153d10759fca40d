package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.SampleRecords;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLinesTest {

    @Test
    void shouldPrintOneLineInFiveSeconds() {
        InMemoryLog log = new InMemoryLog(10_000_000);
        SampleRecords.append(log, 1, "x".repeat(3 * 1024 * 1024));
        SampleRecords.append(log, 1, "y");
        long[] nowMs = {0};
        List<String> lines = new ArrayList<>();
        ProgressLines progress = new ProgressLines(() -> nowMs[0], lines::add);

        for (int entry = 0; entry < 2; entry++) {
            progress.offer("Saving", log.read(entry, 1, Integer.MAX_VALUE));
            progress.offer("Saving", log.read(entry, 1, Integer.MAX_VALUE));
            nowMs[0] += 5_000;
        }

        assertThat(lines).containsExactly("Saving: 6 MiB, up to offset 2");
    }
}
