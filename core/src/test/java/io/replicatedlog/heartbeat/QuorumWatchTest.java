package io.replicatedlog.heartbeat;

import static java.util.logging.Level.INFO;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuorumWatchTest {

    private final ReadOnlyMode readOnlyMode = new ReadOnlyMode();
    private final LogLines lines = new LogLines(QuorumWatch.class);
    private final QuorumWatch watch = new QuorumWatch(OptionalInt.empty(), readOnlyMode);

    @AfterEach
    void close() {
        lines.close();
    }

    @Test
    void shouldAcceptAppendsOnlyWithAQuorum() {
        readOnlyMode.leave(Cause.RECOVERY);
        watch.judge(5, 1, List.of());
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why ->
                        assertThat(why).contains("no quorum").contains("2 of 5").contains("3 needed"));

        watch.judge(5, 2, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();
        watch.judge(5, 4, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();
        watch.judge(5, 1, List.of());
        watch.judge(5, 0, List.of());
        assertThat(readOnlyMode.reason())
                .as("the latest count")
                .hasValueSatisfying(why -> assertThat(why).contains("1 of 5"));
    }

    @Test
    void shouldLogALostAndARestoredQuorumOnce() {
        readOnlyMode.leave(Cause.RECOVERY);
        watch.judge(5, 2, List.of());
        watch.judge(5, 3, List.of());
        watch.judge(5, 1, List.of());
        watch.judge(5, 0, List.of());
        watch.judge(5, 2, List.of());

        assertThat(lines.at(WARNING)).hasSize(1);
        assertThat(lines.at(INFO))
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("accepting appends"));
    }

    @Test
    void shouldNeedAMajorityOfTheCurrentMembers() {
        readOnlyMode.leave(Cause.RECOVERY);
        watch.judge(3, 1, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();

        watch.judge(5, 1, List.of());
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("2 of 5").contains("3 needed"));
        watch.judge(1, 0, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();
    }

    @Test
    void shouldNeedTheConfiguredNumberButAtMostAllMembers() {
        readOnlyMode.leave(Cause.RECOVERY);
        QuorumWatch configured = new QuorumWatch(OptionalInt.of(4), readOnlyMode);

        configured.judge(5, 2, List.of());
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("4 needed"));
        configured.judge(5, 3, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();
        configured.judge(3, 1, List.of());
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("3 needed"));
        configured.judge(3, 2, List.of());
        assertThat(readOnlyMode.reason()).isEmpty();
    }

    @Test
    void shouldNotChangeOtherCauses() {
        watch.judge(5, 4, List.of());

        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("recovering"));
        assertThat(lines.at(INFO)).singleElement().asString().contains("still read-only: recovering");
    }
}
