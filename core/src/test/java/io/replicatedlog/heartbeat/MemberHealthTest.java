package io.replicatedlog.heartbeat;

import static io.replicatedlog.heartbeat.Health.HEALTHY;
import static io.replicatedlog.heartbeat.Health.SUSPECTED;
import static io.replicatedlog.heartbeat.Health.UNHEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.MemberHealth.Change;
import org.junit.jupiter.api.Test;

class MemberHealthTest {

    private static final Miss TIME_OUT = new Miss("no answer in time", false);
    private static final Miss DOWN = new Miss("status 503", true);

    private final MemberHealth health = new MemberHealth();

    @Test
    void shouldBeSuspectedUntilItFirstAnswers() {
        assertThat(health.health()).isEqualTo(SUSPECTED);
        assertThat(health.answered()).isEqualTo(new Change(SUSPECTED, HEALTHY, 0));
        assertThat(health.health()).isEqualTo(HEALTHY);
    }

    @Test
    void shouldBeSuspectedWithTheFirstMissAndUnhealthyWithTheThird() {
        health.answered();

        assertThat(health.missed(TIME_OUT)).isEqualTo(new Change(HEALTHY, SUSPECTED, 1));
        assertThat(health.missed(TIME_OUT)).isEqualTo(new Change(SUSPECTED, SUSPECTED, 2));
        assertThat(health.missed(TIME_OUT)).isEqualTo(new Change(SUSPECTED, UNHEALTHY, 3));
        assertThat(health.health()).isEqualTo(UNHEALTHY);
    }

    @Test
    void shouldBeHealthyWithTheFirstAnswerAfterManyMisses() {
        for (int i = 0; i < 1_000; i++) {
            health.missed(TIME_OUT);
        }
        assertThat(health.missed(TIME_OUT)).isEqualTo(new Change(UNHEALTHY, UNHEALTHY, 3));

        assertThat(health.answered()).isEqualTo(new Change(UNHEALTHY, HEALTHY, 0));
    }

    @Test
    void shouldCountOnlyMissesInARow() {
        for (int i = 0; i < 10; i++) {
            health.answered();
            health.missed(TIME_OUT);
            health.missed(TIME_OUT);
            assertThat(health.health()).isEqualTo(SUSPECTED);
        }
    }

    @Test
    void shouldBeUnhealthyWithTheSecondDefiniteMissInARow() {
        health.missed(DOWN);
        health.answered();
        assertThat(health.missed(DOWN).after()).isEqualTo(SUSPECTED);
        assertThat(health.missed(TIME_OUT).after()).isEqualTo(SUSPECTED);
        health.answered();
        health.missed(TIME_OUT);
        assertThat(health.missed(DOWN).after()).isEqualTo(SUSPECTED);
        health.answered();
        health.missed(DOWN);

        assertThat(health.missed(DOWN)).isEqualTo(new Change(SUSPECTED, UNHEALTHY, 2));
        assertThat(health.missed(TIME_OUT).after()).isEqualTo(UNHEALTHY);
    }
}
