package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.replicatedlog.junit.TestLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class TestLogOnWindowsTest {

    @Test
    void shouldSuggestOnlyTheRemedyThatWorks() {
        String system = System.setProperty("os.name", "Windows 11");
        try {
            assertThatIllegalStateException()
                    .isThrownBy(() -> TestLog.start().close())
                    .withMessageContainingAll("container", "REPLICATEDLOG_TEST_URL")
                    .withMessageNotContainingAny("install", "REPLICATEDLOG_JAR");
        } finally {
            System.setProperty("os.name", system);
        }
    }
}
