package io.replicatedlog.settings;

import io.replicatedlog.log.Erasure;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The storage settings of this node.
 *
 * @param directory of the files; empty for a log in memory
 * @param maxLogBytes of a log in memory
 * @param segmentBytes the approximate size of one file
 * @param reserveBytes how much free space must remain on the disk
 * @param diskTimeoutMs how long a call to the disk may take before this node reports itself as not alive, in
 *     milliseconds
 * @param retentionBytes how many bytes of records are kept; empty for all
 * @param retentionMs how long entries are kept, in milliseconds; empty for ever
 */
public record StorageConfig(
        Optional<Path> directory,
        long maxLogBytes,
        int segmentBytes,
        long reserveBytes,
        int diskTimeoutMs,
        OptionalLong retentionBytes,
        OptionalLong retentionMs,
        Scrub scrub,
        Erase erase) {

    /**
     * The settings of erasing.
     *
     * @param periodMs the shortest time from one rewrite of files for erasures to the next
     * @param bytesPerSecond the highest rate of a rewrite
     */
    public record Erase(long periodMs, long bytesPerSecond, List<Expire> expire) {}

    /**
     * A rule that erases old entries.
     *
     * @param streams a name, or a prefix with {@code *}
     * @param age as the operator wrote it, such as {@code 90d}
     */
    public record Expire(String streams, String age, long ageMs) {

        private static final Pattern RULE = Pattern.compile("(\\S+?)\\s*=\\s*(([1-9][0-9]{0,5})([smhd]))");
        private static final Map<String, Long> UNIT_MS =
                Map.of("s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

        /** @throws ConfigurationException if a rule is invalid */
        static List<Expire> parse(String property, String rules) {
            return Stream.of(rules.split(","))
                    .map(String::strip)
                    .filter(rule -> !rule.isEmpty())
                    .map(text -> {
                        Matcher rule = RULE.matcher(text);
                        if (!rule.matches() || !Erasure.isSelection(rule.group(1))) {
                            throw new ConfigurationException(
                                    property,
                                    text,
                                    "STREAM=AGE or PREFIX*=AGE, comma-separated, with an age in s, m, h or d, such as mail-*=90d");
                        }
                        return new Expire(
                                rule.group(1),
                                rule.group(2),
                                Long.parseLong(rule.group(3)) * UNIT_MS.get(rule.group(4)));
                    })
                    .toList();
        }
    }

    /**
     * The settings of the regular check of stored files for damage.
     *
     * @param periodMs from the end of one check to the next, in milliseconds; 0 for a single check after the start
     * @param bytesPerSecond the highest read rate
     */
    public record Scrub(long periodMs, long bytesPerSecond) {}
}
