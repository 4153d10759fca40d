package io.replicatedlog.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastContactTest {

    private static final List<Member> SECONDARIES = IntStream.rangeClosed(1, 4)
            .mapToObj(i -> new Member(URI.create("http://n" + i)))
            .toList();

    private final ManualTime time = new ManualTime();
    private final LastContact contact = new LastContact(time);

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1000", "3, 2000", "5, 4000"})
    void shouldEndWithTheLastHeartbeatsThatAQuorumAnswered(int required, long agoMs) {
        time.advance(1_000);
        for (Member secondary : SECONDARIES) {
            contact.answered(secondary);
            time.advance(1_000);
        }

        contact.leads(SECONDARIES, new Quorum(5, required));

        assertThat(time.nowMs() - contact.timeMs()).isEqualTo(agoMs);
    }

    @Test
    void shouldIgnoreHeartbeatsFromBeforeThisNodeFollowed() {
        SECONDARIES.forEach(contact::answered);
        time.advance(60_000);
        contact.follows();
        time.advance(1_000);

        contact.leads(SECONDARIES, Quorum.of(5, OptionalInt.empty()));

        assertThat(time.nowMs() - contact.timeMs()).isEqualTo(1_000);
    }
}
