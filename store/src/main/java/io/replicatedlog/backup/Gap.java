package io.replicatedlog.backup;

import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Offsets that no part of an {@link Archive} has. An empty file {@code FROM-END-LOG.gap} records that an operator has accepted
 * the gap, or that the archive began later. That file tells a gap from a lost part.
 */
public record Gap(UUID log, long from, long end) {

    /** What a gap behind other parts means for them. */
    static final String ERASURES =
            "Erasures among those entries are missing, so earlier parts may show erased messages: repeat every erasure of that"
                    + " time with erase --trimmed, and back up again";

    private static final Pattern NAME = Pattern.compile(PartFile.OFFSETS + "-" + PartFile.LOG + "\\.gap");

    /** Empty for a file with another name. */
    static Optional<Gap> parse(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches()
                ? Optional.of(new Gap(
                        UUID.fromString(name.group(3)), Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    String fileName() {
        return PartFile.offsets(from, end) + "-" + log + ".gap";
    }

    String entries() {
        return "the entries from offset " + from + " to before " + end;
    }
}
