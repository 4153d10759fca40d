package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnconfirmedCommitsTest {

    @Test
    void shouldForgetDeadLettersButNotAnEventThatIsStillRetried() {
        UnconfirmedCommits commits = new UnconfirmedCommits();
        UUID retried = new UUID(1, 0);
        int deadLetters = 3 * UnconfirmedCommits.MAX_KEYS;
        for (int i = 0; i < deadLetters; i++) {
            if (i % 3_000 == 0) {
                commits.attempt(retried);
            }
            commits.attempt(new UUID(0, i));
        }

        assertThat(commits.confirm(retried)).isTrue();
        assertThat(commits.confirm(retried)).isFalse();
        assertThat(IntStream.range(0, deadLetters)
                        .filter(i -> commits.confirm(new UUID(0, i)))
                        .count())
                .isEqualTo(UnconfirmedCommits.MAX_KEYS - 1);
    }
}
