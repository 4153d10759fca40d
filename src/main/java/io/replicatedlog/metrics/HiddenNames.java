package io.replicatedlog.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.access.Rights;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces the names of consumers, their hosts and tokens in the text of the metrics, for a reader who may not know them. Each series stays,
 * under a pseudonym that lasts as long as the process, so that alerts still fire. Thread-safe.
 */
public final class HiddenNames {

    /** A label with a name. Quotes inside a value are escaped, so no value can pose as a label. */
    private static final Pattern LABEL = Pattern.compile("(?<=[{,])(consumer|owner|name)=\"((?:[^\"\\\\]|\\\\.)*+)\"");

    /** Keeps a reader from testing a guessed name against its pseudonym. */
    private final String salt = UUID.randomUUID().toString();

    /** @param metrics in the text format of Prometheus */
    public String hide(String metrics, Rights reader) {
        if (reader.readsAll(StreamPattern.ofPrefix(StreamName.POSITIONS))) {
            return metrics;
        }
        return metrics.lines()
                .map(line -> line.startsWith("replicatedlog_") && !isOfReadableConsumer(line, reader)
                        ? LABEL.matcher(line).replaceAll(this::pseudonym)
                        : line)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static boolean isOfReadableConsumer(String line, Rights reader) {
        Matcher label = LABEL.matcher(line);
        return label.find() && "consumer".equals(label.group(1)) && reader.reads(StreamName.POSITIONS + label.group(2));
    }

    private String pseudonym(MatchResult label) {
        String hash =
                UUID.nameUUIDFromBytes((salt + label.group(2)).getBytes(UTF_8)).toString();
        return label.group(1) + "=\"needs-token-" + hash.substring(hash.lastIndexOf('-') + 1) + '"';
    }
}
