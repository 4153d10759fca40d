package io.replicatedlog.rulebook;

import java.util.Optional;
import java.util.UUID;

/**
 * The rules of a log up to an end, so that a node or a command need not search the earlier entries again. It is derived data: a line with
 * the version, the log, the end, the epoch and {@link RuleBook#neededFrom}, and a line with a {@link RulesEntry.Copy}.
 *
 * @param epoch of the entry before the end
 */
public record RulesFile(UUID logId, long end, long epoch, RuleBook book) {

    private static final String VERSION = "1";

    /** Empty for the text of another version. */
    public static Optional<RulesFile> parse(String text) {
        String[] parts = text.split("[ \n]", 6);
        if (!VERSION.equals(parts[0])) {
            return Optional.empty();
        }
        return Optional.of(new RulesFile(
                UUID.fromString(parts[1]),
                Long.parseLong(parts[2]),
                Long.parseLong(parts[3]),
                RuleBook.EMPTY.after(Long.parseLong(parts[4]), RulesEntry.parse(parts[5]))));
    }

    public String text() {
        return VERSION + " " + logId + " " + end + " " + epoch + " " + book.neededFrom() + "\n"
                + book.copy().message() + "\n";
    }
}
