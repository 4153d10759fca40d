package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.RetentionAge;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Retention must not trim a restored log without a warning. */
class RetentionWarningTest {

    private static final long HOUR_MS = 3_600_000;
    private static final long NOW_MS = 1_000 * HOUR_MS;

    @Test
    void shouldShowTheAgeOfEntriesThatRetentionWouldTrim() {
        Content yesterday = content(2, NOW_MS - 49 * HOUR_MS, NOW_MS - 24 * HOUR_MS);

        assertThat(RetentionWarning.of(yesterday, Ages.NONE, retention("1h"), NOW_MS))
                .get()
                .asString()
                .contains(
                        "older than 1 h 0 min",
                        "none of these has reached it yet",
                        "the oldest entry of this backup is 2 d 1 h old, the newest 1 d 0 h");
    }

    @Test
    void shouldWarnOfMeasuredAgesWhateverTheTimestamps() {
        Ages measured = Ages.NONE.seen(1).after(HOUR_MS);

        assertThat(RetentionWarning.of(content(2, NOW_MS, NOW_MS), measured, retention("1h"), NOW_MS)
                        .orElseThrow())
                .contains("some of these have reached that age");
    }

    @Test
    void shouldNotWarnIfRetentionKeepsAllEntries() {
        Content recent = content(2, NOW_MS - HOUR_MS, NOW_MS);

        assertThat(RetentionWarning.of(recent, Ages.NONE, retention("1h"), NOW_MS))
                .isEmpty();
        assertThat(RetentionWarning.of(recent, Ages.NONE, null, NOW_MS)).isEmpty();
        assertThat(RetentionWarning.of(recent, Ages.NONE, retention(" "), NOW_MS))
                .isEmpty();
        assertThat(RetentionWarning.of(content(0, 0, 0), Ages.NONE, retention("1h"), NOW_MS))
                .isEmpty();
    }

    @Test
    void shouldNameTheSettingThatApplies() {
        Content old = content(2, 0, 0);

        assertThat(RetentionWarning.of(old, Ages.NONE, retention("2d"), NOW_MS).orElseThrow())
                .contains("older than 2 d 0 h (REPLICATEDLOG_RETENTION=2d)");
        assertThat(RetentionWarning.of(old, Ages.NONE, retention("5s"), NOW_MS).orElseThrow())
                .contains("older than 5 s (REPLICATEDLOG_RETENTION=5s)");
    }

    @Test
    void shouldNotWarnAboutSettingsThatStopTheNode() {
        Content old = content(2, 0, 0);

        assertThat(RetentionWarning.of(old, Ages.NONE, retention("6m"), NOW_MS)).isEmpty();
    }

    private static RetentionAge retention(String age) {
        return RetentionAge.ofEnvironment(Map.of("REPLICATEDLOG_RETENTION", age))
                .orElse(null);
    }

    private static Content content(long end, long firstMs, long lastMs) {
        return new Content(new UUID(1, 1), Lineage.NONE, 0, 0, end, 1, firstMs, lastMs, 100);
    }
}
