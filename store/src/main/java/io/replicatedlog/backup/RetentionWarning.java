package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.RetentionAge;
import java.time.Duration;
import java.util.Optional;

/** A warning that the configured retention would trim entries of a backup. */
final class RetentionWarning {

    private RetentionWarning() {}

    /**
     * @param measured the ages that the restored log inherits
     * @param retention the setting; {@code null} for none
     * @param nowMs in milliseconds since 1970
     * @return empty if retention keeps every entry
     */
    static Optional<String> of(Content content, Ages measured, RetentionAge retention, long nowMs) {
        if (content.isEmpty() || retention == null) {
            return Optional.empty();
        }
        long keptMs = retention.ms();
        long oldestMs = nowMs - content.firstMs();
        boolean isAtOnce = measured.olderThan(keptMs) > content.start();
        if (oldestMs <= keptMs && !isAtOnce) {
            return Optional.empty();
        }
        return Optional.of("Retention trims entries that are older than " + age(keptMs)
                + " (" + retention.asVariable() + "), "
                + (isAtOnce
                        ? "and some of these have reached that age"
                        : "by the time that nodes have measured, and none of these has reached it yet")
                + ". By its timestamp, the oldest entry of this backup is " + age(oldestMs)
                + " old, the newest " + age(nowMs - content.lastMs())
                + ". To keep them, start the nodes with a larger value, or without it");
    }

    private static String age(long ms) {
        Duration age = Duration.ofMillis(Math.max(ms, 0));
        if (age.toDays() > 0) {
            return age.toDays() + " d " + age.toHoursPart() + " h";
        }
        if (age.toHours() > 0) {
            return age.toHours() + " h " + age.toMinutesPart() + " min";
        }
        return age.toMinutes() > 0 ? age.toMinutes() + " min " + age.toSecondsPart() + " s" : age.toSeconds() + " s";
    }
}
