package io.replicatedlog.heartbeat;

import static io.replicatedlog.heartbeat.Health.HEALTHY;
import static io.replicatedlog.heartbeat.Health.SUSPECTED;
import static io.replicatedlog.heartbeat.Health.UNHEALTHY;
import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.time.ManualTime;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Heartbeats to two members; the test gives the answers. */
class HeartbeatsTest {

    private static final Member ONE = new Member(URI.create("http://one:8080"));
    private static final Member TWO = new Member(URI.create("http://two:8080"));
    private static final List<Member> BOTH = List.of(ONE, TWO);
    private static final int PERIOD_MS = 1_000;
    private static final Optional<Miss> MISS = Optional.of(new Miss("no answer in time", false));
    private static final Optional<Miss> DOWN = Optional.of(new Miss("status 503", true));

    private final ManualTime time = new ManualTime();
    private final LogLines lines = new LogLines(Heartbeats.class);
    private final Map<Member, Integer> asked = new HashMap<>();
    private final Map<Member, CompletionStage<Optional<Miss>>> answers = new HashMap<>();
    private final List<Heartbeat> received = new ArrayList<>();
    private final Heartbeats heartbeats = new Heartbeats(member -> () -> ask(member), PERIOD_MS, time, received::add);

    @AfterEach
    void close() {
        lines.close();
    }

    private CompletionStage<Optional<Miss>> ask(Member member) {
        asked.merge(member, 1, Integer::sum);
        return answers.getOrDefault(member, CompletableFuture.completedFuture(Optional.empty()));
    }

    @Test
    void shouldSendNoHeartbeatWithoutMembers() {
        time.advance(10 * PERIOD_MS);

        assertThat(asked).isEmpty();
        assertThat(heartbeats.health(ONE)).isEqualTo(SUSPECTED);
    }

    @Test
    void shouldSendAHeartbeatAtOnceAndThenOncePerPeriod() {
        heartbeats.watch(BOTH);
        time.advance(0);
        assertThat(asked).containsOnly(Map.entry(ONE, 1), Map.entry(TWO, 1));
        assertThat(received)
                .containsExactly(new Heartbeat(ONE, SUSPECTED, HEALTHY), new Heartbeat(TWO, SUSPECTED, HEALTHY));

        time.advance(PERIOD_MS - 1);
        assertThat(asked).containsEntry(ONE, 1);
        time.advance(1);
        assertThat(asked).containsOnly(Map.entry(ONE, 2), Map.entry(TWO, 2));
        assertThat(received).hasSize(4).endsWith(new Heartbeat(TWO, HEALTHY, HEALTHY));
    }

    @Test
    void shouldReportAMemberAsUnhealthyAfterThreeMisses() {
        answers.put(ONE, CompletableFuture.completedFuture(MISS));
        heartbeats.watch(BOTH);
        time.advance(2 * PERIOD_MS);

        assertThat(heartbeats.health(ONE)).isEqualTo(UNHEALTHY);
        assertThat(heartbeats.health(TWO)).isEqualTo(HEALTHY);
        assertThat(received.stream().filter(heartbeat -> heartbeat.member().equals(ONE)))
                .containsExactly(
                        new Heartbeat(ONE, SUSPECTED, SUSPECTED),
                        new Heartbeat(ONE, SUSPECTED, SUSPECTED),
                        new Heartbeat(ONE, SUSPECTED, UNHEALTHY));
        answers.remove(ONE);
        time.advance(PERIOD_MS);
        assertThat(heartbeats.health(ONE)).isEqualTo(HEALTHY);
    }

    @Test
    void shouldConfirmAfterAThirdOfAPeriodThatAMemberIsDown() {
        answers.put(ONE, CompletableFuture.completedFuture(DOWN));
        answers.put(TWO, CompletableFuture.failedFuture(new ConnectException()));
        heartbeats.watch(BOTH);
        time.advance(PERIOD_MS / 3 - 1);
        assertThat(BOTH).extracting(heartbeats::health).containsOnly(SUSPECTED);

        time.advance(1);
        assertThat(BOTH).extracting(heartbeats::health).containsOnly(UNHEALTHY);

        time.advance(2 * PERIOD_MS);
        assertThat(asked.values()).as("once per period from then on").containsOnly(4);
    }

    /** At most one heartbeat to a member is under way; the other member is not delayed. */
    @Test
    void shouldNotDelayOtherMembersBehindAnAnswerThatHangs() {
        CompletableFuture<Optional<Miss>> hanging = new CompletableFuture<>();
        answers.put(ONE, hanging);
        heartbeats.watch(BOTH);
        time.advance(5 * PERIOD_MS);
        assertThat(asked).containsOnly(Map.entry(ONE, 1), Map.entry(TWO, 6));
        assertThat(heartbeats.health(ONE)).isEqualTo(SUSPECTED);

        answers.remove(ONE);
        hanging.complete(MISS);
        time.advance(PERIOD_MS - 1);
        assertThat(asked).containsEntry(ONE, 1);
        time.advance(1);

        assertThat(asked).containsEntry(ONE, 2);
        assertThat(heartbeats.health(ONE)).isEqualTo(HEALTHY);
    }

    @Test
    void shouldCountAProbeThatThrowsOrFailsAsAMiss() {
        List<CompletionStage<Optional<Miss>>> failing = new ArrayList<>();
        failing.add(CompletableFuture.failedFuture(new IllegalStateException("the client broke")));
        Heartbeats fragile = new Heartbeats(
                member -> () -> {
                    if (failing.isEmpty()) {
                        throw new AssertionError("an error, too");
                    }
                    return failing.remove(0);
                },
                PERIOD_MS,
                time,
                received::add);
        fragile.watch(List.of(ONE));
        time.advance(2 * PERIOD_MS);

        assertThat(fragile.health(ONE)).isEqualTo(UNHEALTHY);
        assertThat(received).hasSize(3);
    }

    @Test
    void shouldContinueAfterAListenerThrows() {
        Heartbeats told = new Heartbeats(member -> () -> ask(member), PERIOD_MS, time, heartbeat -> {
            throw new IllegalStateException("the listener broke");
        });
        told.watch(List.of(ONE));
        time.advance(3 * PERIOD_MS);

        assertThat(asked).containsEntry(ONE, 4);
        assertThat(told.health(ONE)).isEqualTo(HEALTHY);
        assertThat(lines.at(SEVERE)).hasSize(4);
    }

    @Test
    void shouldCountAnAcknowledgementAsAnAnswer() {
        heartbeats.watch(BOTH);
        heartbeats.alive(ONE);
        assertThat(received).containsExactly(new Heartbeat(ONE, SUSPECTED, HEALTHY));

        heartbeats.alive(ONE);

        assertThat(received).as("no change of its health").hasSize(1);
        assertThat(heartbeats.health(TWO)).isEqualTo(SUSPECTED);
    }

    @Test
    void shouldLogOnlyChanges() {
        heartbeats.watch(BOTH);
        time.advance(20 * PERIOD_MS);

        assertThat(lines.at(INFO)).hasSize(2);
    }

    @Test
    void shouldIgnoreAnAcknowledgementOfANodeThatIsNotWatched() {
        heartbeats.watch(List.of(TWO));

        heartbeats.alive(ONE);

        assertThat(received).isEmpty();
        assertThat(heartbeats.health(ONE)).isEqualTo(SUSPECTED);
    }

    @Test
    void shouldSendNoHeartbeatOnceNoMemberIsWatched() {
        heartbeats.watch(BOTH);
        time.advance(0);
        heartbeats.watch(List.of());
        time.advance(10 * PERIOD_MS);

        assertThat(asked).containsOnly(Map.entry(ONE, 1), Map.entry(TWO, 1));
        assertThat(time.scheduled()).isZero();
        assertThat(heartbeats.health(ONE)).isEqualTo(SUSPECTED);
    }

    @Test
    void shouldKeepTheHealthAndThePeriodOfAMemberThatIsStillWatched() {
        heartbeats.watch(BOTH);
        time.advance(0);

        heartbeats.watch(List.of(ONE));
        assertThat(heartbeats.health(ONE)).isEqualTo(HEALTHY);
        assertThat(heartbeats.health(TWO)).isEqualTo(SUSPECTED);
        time.advance(3 * PERIOD_MS);

        assertThat(asked).containsOnly(Map.entry(ONE, 4), Map.entry(TWO, 1));
    }

    @Test
    void shouldResetTheHealthOfAMemberThatIsWatchedAgain() {
        heartbeats.watch(BOTH);
        time.advance(0);
        heartbeats.watch(List.of());

        heartbeats.watch(List.of(ONE));
        assertThat(heartbeats.health(ONE)).isEqualTo(SUSPECTED);
        time.advance(2 * PERIOD_MS);

        assertThat(asked).as("one at once, and one per period").containsEntry(ONE, 4);
        assertThat(heartbeats.health(ONE)).isEqualTo(HEALTHY);
    }

    /** The answer of a former member has no effect. */
    @Test
    void shouldIgnoreALateAnswerOfAFormerMember() {
        CompletableFuture<Optional<Miss>> hanging = new CompletableFuture<>();
        answers.put(ONE, hanging);
        heartbeats.watch(List.of(ONE));
        time.advance(0);
        heartbeats.watch(List.of());

        hanging.complete(Optional.empty());
        time.advance(10 * PERIOD_MS);

        assertThat(received).isEmpty();
        assertThat(asked).containsOnly(Map.entry(ONE, 1));
        assertThat(time.scheduled()).isZero();
    }
}
