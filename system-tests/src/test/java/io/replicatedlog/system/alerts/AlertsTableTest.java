package io.replicatedlog.system.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test provokes the cause of each shipped alert, or this table says why none can. */
class AlertsTableTest {

    private static final Map<String, String> CANNOT_BE_PROVOKED = Map.of(
            "TwoLeadInOneEpoch",
            "only a bug in elections makes two primaries of one epoch; the test has Prometheus read one primary twice");

    @Test
    void shouldProvokeEveryShippedAlertOrSayWhyNot() {
        Set<String> covered = new TreeSet<>(CANNOT_BE_PROVOKED.keySet());
        Stream.of(NodeAlertsIT.class, ClientAlertsIT.class, StandbyAlertsIT.class)
                .flatMap(tests -> Stream.of(tests.getDeclaredMethods()))
                .flatMap(test -> Stream.ofNullable(test.getAnnotation(Raises.class)))
                .flatMap(raises -> Stream.of(raises.value()))
                .forEach(covered::add);

        assertThat(covered)
                .containsExactlyInAnyOrderElementsOf(AlertRules.shipped().keySet());
    }
}
