package io.replicatedlog.primary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitNoticesTest extends SampleReplication {

    @BeforeEach
    void establish() {
        start(1);
        answer(one, 0);
        answer(two, 0);
        node.time.advance(2 * CommitNotices.QUIET_MS);
        executor.run();
    }

    @Test
    void shouldTellEachSecondaryOfACommitAsSoonAsItIsIdle() {
        append();

        answer(one, 1);
        assertThat(one.last().committed()).isEqualTo(1);
        assertThat(one.last().records()).isEmpty();
        assertThat(two.last().committed()).as("its batch is still under way").isZero();

        answer(two, 1);
        assertThat(two.last().committed()).isEqualTo(1);
    }

    @Test
    void shouldSendABatchWithoutWaitingForANotice() {
        append();
        answer(one, 1);

        append();

        assertThat(one.last().records().end()).isEqualTo(2);
        assertThat(one.last().records()).hasSize(1);
    }

    @Test
    void shouldAddNoCallWhileAppendsFollowEachOtherAndOneAfterTheLast() {
        appendAndAnswer();
        int calls = one.calls();

        for (int i = 0; i < 50; i++) {
            node.time.advance(1);
            appendAndAnswer();
        }
        assertThat(one.calls()).isEqualTo(calls + 50);

        node.time.advance(2 * CommitNotices.QUIET_MS);
        executor.run();
        assertThat(one.calls()).isEqualTo(calls + 51);
        assertThat(one.last().committed()).isEqualTo(51);
    }

    /** The answers take longer than the time after which a log is quiet. */
    private void appendAndAnswer() {
        append();
        node.time.advance(3 * CommitNotices.QUIET_MS);
        answer(one, node.log.end());
        answer(two, node.log.end());
    }

    private void append() {
        node.primary.append(Append.of(List.of("m".getBytes(UTF_8)), new WriteQuorum(1)), LONG_MS, Optional.empty());
        replication.appended();
        executor.run();
    }
}
