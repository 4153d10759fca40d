package io.replicatedlog.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LateHealthTimersTest {

    private static final String HEALTH = "io.openliberty.microprofile.health40.internal.HealthCheck40ServiceImpl";
    private static final String TIMER = "java.util.TimerThread";
    private static final String OWN = "io.replicatedlog.wiring.ReplicationBean";

    @Test
    void shouldPrintNothingForATimerThatFindsTheHealthServiceStopped() {
        assertThat(outputOf(new NullPointerException(), HEALTH, TIMER)).isEmpty();
    }

    @Test
    void shouldPrintEveryOtherFailureWithItsThreadAndStack() {
        assertThat(outputOf(new NullPointerException(), OWN, HEALTH, TIMER))
                .startsWith("Exception in thread \"worker\" java.lang.NullPointerException")
                .contains("at " + OWN);
        assertThat(outputOf(new NullPointerException(), HEALTH, "java.lang.Thread"))
                .contains("at " + HEALTH);
        assertThat(outputOf(new OutOfMemoryError(), HEALTH, TIMER)).contains("OutOfMemoryError");
        assertThat(outputOf(new NullPointerException())).contains("NullPointerException");
    }

    private static String outputOf(Throwable failure, String... classes) {
        failure.setStackTrace(Stream.of(classes)
                .map(name -> new StackTraceElement(name, "run", null, -1))
                .toArray(StackTraceElement[]::new));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        new LateHealthTimers(new PrintStream(output, true, UTF_8)).uncaughtException(new Thread("worker"), failure);
        return output.toString(UTF_8);
    }
}
