package io.replicatedlog.api.admin;

import jakarta.json.bind.annotation.JsonbPropertyOrder;
import java.util.List;

/** The JSON documents about the rules. {@code openapi.yaml} describes their fields. */
public final class RulesDocuments {

    private RulesDocuments() {}

    @JsonbPropertyOrder({"rules", "waiting", "waitAge", "rulesFiltered"})
    public record ListDocument(
            List<RuleDocument> rules, List<WaitingDocument> waiting, String waitAge, Boolean rulesFiltered) {}

    @JsonbPropertyOrder({"rule", "setting", "offset", "at", "by", "reason", "note"})
    public record RuleDocument(
            String rule, boolean setting, Long offset, String at, String by, String reason, String note) {}

    @JsonbPropertyOrder({"offset", "action", "rules", "count", "at", "by", "reason", "remainingSeconds", "obstacle"})
    public record WaitingDocument(
            long offset,
            String action,
            List<String> rules,
            int count,
            String at,
            String by,
            String reason,
            long remainingSeconds,
            String obstacle) {}

    /** A part of the state of the cluster. */
    @JsonbPropertyOrder({"holds", "waiting", "notes", "omitted"})
    public record SummaryDocument(
            List<String> holds, List<WaitingDocument> waiting, List<String> notes, long omitted) {}

    /** The response to a change, also in a dry run. */
    @JsonbPropertyOrder({"state", "rules", "offset", "remainingSeconds", "cancelled", "deletes"})
    public record ChangeDocument(
            String state,
            List<String> rules,
            Long offset,
            Long remainingSeconds,
            List<Long> cancelled,
            DeletionsDocument deletes) {}

    /** What will be due for deletion, of the present entries, when this and all waiting changes apply. */
    @JsonbPropertyOrder({"expired", "trimmed", "complete"})
    public record DeletionsDocument(long expired, long trimmed, boolean complete) {}
}
