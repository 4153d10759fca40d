package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import java.time.Duration;
import java.util.Optional;

/** A warning that the configured retention would trim entries of a backup. */
final class RetentionWarning {

    private RetentionWarning() {}

    /**
     * @param retentionMs the setting; {@code null} or blank for none. An invalid number is ignored here; the node
     *     refuses to start with it.
     * @param nowMs in milliseconds since 1970
     * @return empty if retention keeps every entry
     */
    static Optional<String> of(Content content, String retentionMs, long nowMs) {
        if (content.isEmpty() || retentionMs == null || !retentionMs.strip().matches("\\d{1,18}")) {
            return Optional.empty();
        }
        long keptMs = Long.parseLong(retentionMs.strip());
        long oldestMs = nowMs - content.firstMs();
        if (oldestMs <= keptMs) {
            return Optional.empty();
        }
        return Optional.of("Retention trims entries that are older than " + age(keptMs)
                + " (REPLICATEDLOG_RETENTION_MS=" + keptMs + "). The oldest entry of this backup is " + age(oldestMs)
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
