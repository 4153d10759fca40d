package io.replicatedlog.rulebook;

import java.util.List;

/**
 * Rules that are added or removed together. An added rule replaces the one with its key.
 *
 * @param waits whether it takes effect only with a later entry
 * @param isSetting whether it records settings of a node. Such a rule protects on every node, but deletes only where the setting exists
 * @param reason empty for none
 */
public record RuleChange(boolean isRemoval, List<Rule> rules, boolean waits, boolean isSetting, String reason) {

    private static final int MAX_REASON_BYTES = 200;

    /** A change, with the entry that has made it. */
    public record Logged(long offset, long timestamp, String writer, RuleChange change) {

        Logged with(List<Rule> rules, boolean waits) {
            return new Logged(
                    offset,
                    timestamp,
                    writer,
                    new RuleChange(change.isRemoval, rules, waits, change.isSetting, change.reason));
        }
    }

    /** @throws IllegalArgumentException unless the text can be stored as a reason */
    public static String requireReason(String text) {
        if (!Rule.isText(text, MAX_REASON_BYTES)) {
            throw new IllegalArgumentException(
                    "a reason is one line of at most " + MAX_REASON_BYTES + " bytes in UTF-8");
        }
        return text;
    }

    /** Like {@code remove hold acme:*}. */
    @Override
    public String toString() {
        return (isRemoval ? "remove " : "add ")
                + rules.getFirst()
                + (rules.size() == 1 ? "" : " and " + (rules.size() - 1) + " more");
    }
}
