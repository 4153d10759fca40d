package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Revocations;
import io.replicatedlog.api.admin.RulesDocuments.ChangeDocument;
import io.replicatedlog.api.admin.RulesDocuments.DeletionsDocument;
import io.replicatedlog.erasure.ErasureRequests.Preview;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RuleRequests.Outcome;
import io.replicatedlog.policy.RuleRequests.Result;
import io.replicatedlog.policy.RuleRequests.Wanted;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleChange;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The body of a request to change the rules. Any node checks its form; the primary checks it against the log. */
final class RulesRequest {

    private static final int MAX_RULES = 1_000;

    /** The limit of a count. With the waits for a majority, it stays below the timeout of a node that forwards the request. */
    private static final long COUNT_MS = 1_000;

    private static final String ADD = "add";
    private static final String REMOVE = "remove";
    private static final String CANCEL = "cancel";

    private static final Pattern REVOKE = Pattern.compile("\\s*revoke\\s+(.*)", Pattern.DOTALL);

    private final List<String> actions = new ArrayList<>();
    private final List<Rule> rules = new ArrayList<>();
    private long cancelled;
    private String reason = "";
    private boolean isDryRun;

    /** @throws BadRequestProblem if the body is invalid */
    RulesRequest(byte[] body) {
        JsonBody.parse(body, this::read);
        if (actions.size() != 1) {
            throw invalid("Send one of \"add\" and \"remove\" with rules, such as {\"add\":[\"hold acme:*\"]},"
                    + " or \"cancel\" with the offset of a waiting change");
        }
        if (isDryRun && actions.contains(CANCEL)) {
            throw invalid("\"cancel\" has no dry run");
        }
    }

    private void read(String name, Event value, JsonParser parser) {
        switch (name) {
            case ADD, REMOVE -> readRules(name, value, parser);
            case CANCEL -> {
                actions.add(name);
                cancelled = JsonBody.number(value, parser, Query.MAX_OFFSET);
                if (cancelled < 0) {
                    throw invalid("\"cancel\" must be the offset of a waiting change");
                }
            }
            case "reason" -> reason = reason(value, parser);
            case "dryRun" -> isDryRun = JsonBody.isTrue(name, value);
            default ->
                throw BadRequestProblem.unread(
                        name, "the body has \"add\", \"remove\" or \"cancel\", and \"reason\" and \"dryRun\"");
        }
    }

    private void readRules(String action, Event first, JsonParser parser) {
        actions.add(action);
        Event next = first == Event.START_ARRAY ? parser.next() : Event.VALUE_NULL;
        for (; next == Event.VALUE_STRING && rules.size() < MAX_RULES; next = parser.next()) {
            rules.add(rule(parser.getString(), REMOVE.equals(action)));
        }
        if (next != Event.END_ARRAY || rules.isEmpty()) {
            throw invalid('"' + action + "\" must be an array of 1 to " + MAX_RULES
                    + " rules, each a string such as \"expire mail-* 90d\"");
        }
    }

    /** The error does not repeat the rule, which may have a token. */
    private Rule rule(String text, boolean isRemoval) {
        try {
            Matcher revoke = REVOKE.matcher(text);
            String stored = revoke.matches() ? "revoke " + Revocations.subjectOf(revoke.group(1)) : text;
            return isRemoval ? Rule.parseToRemove(stored) : Rule.parse(stored);
        } catch (IllegalArgumentException e) {
            throw invalid((rules.isEmpty() ? "The rule" : "Rule " + (rules.size() + 1)) + " is invalid: "
                    + e.getMessage() + ". Nothing was changed");
        }
    }

    private static String reason(Event value, JsonParser parser) {
        if (value != Event.VALUE_STRING) {
            throw invalid("\"reason\" must be a JSON string");
        }
        try {
            return RuleChange.requireReason(parser.getString());
        } catch (IllegalArgumentException e) {
            throw invalid("\"reason\" is invalid: " + e.getMessage());
        }
    }

    private static BadRequestProblem invalid(String detail) {
        return new BadRequestProblem(ProblemType.BAD_REQUEST, detail);
    }

    /** Call it on the primary. May wait for the disk. */
    CompletionStage<ChangeDocument> carryOut(ReplicatedLogNode node, String author) {
        if (actions.contains(CANCEL)) {
            return node.ruleRequests()
                    .cancel(cancelled, reason, author)
                    .thenApply(all -> new ChangeDocument("cancelled", List.of(), null, null, all, null));
        }
        Wanted wanted = new Wanted(actions.contains(REMOVE), rules, reason);
        // A new protection must not wait for a count.
        boolean isCounted = wanted.isRemoval() || rules.getFirst().kind().deletes();
        if (isDryRun) {
            Result preview = node.ruleRequests().preview(wanted);
            return CompletableFuture.completedStage(
                    document(node, preview, isCounted ? deletions(node, preview) : null));
        }
        DeletionsDocument deletes =
                isCounted ? deletions(node, node.ruleRequests().preview(wanted)) : null;
        return node.ruleRequests().change(wanted, author).thenApply(result -> document(node, result, deletes));
    }

    private static long remainingMs(ReplicatedLogNode node, Result result) {
        return result.outcome() == Outcome.WAITING
                ? node.ruleUpkeep().remainingMs(result.offset().orElse(Long.MAX_VALUE))
                : 0;
    }

    /** An index that is being built must not prevent a change. */
    private DeletionsDocument deletions(ReplicatedLogNode node, Result preview) {
        // Two changes can delete together what neither deletes alone, such as an expiry and the end of a hold.
        Policy next = preview.last();
        long laterMs = preview.next().book().waiting().stream()
                .mapToLong(other -> node.ruleUpkeep().remainingMs(other.offset()))
                .reduce(remainingMs(node, preview), Math::max);
        try {
            Preview expired = node.erasures()
                    .previewExpiry(
                            next.streams(),
                            rules.stream()
                                    .filter(rule -> rule.kind().hasStreams())
                                    .map(Rule::streams)
                                    .toList(),
                            laterMs,
                            COUNT_MS);
            boolean concernsTrims = rules.getFirst().kind() != Rule.Kind.EXPIRE
                    && rules.getFirst().kind() != Rule.Kind.REVOKE;
            return new DeletionsDocument(
                    expired.messages(),
                    concernsTrims ? node.retention().preview(next, laterMs) : 0,
                    expired.isComplete());
        } catch (ReplicatedLogException _) {
            return new DeletionsDocument(0, 0, false);
        }
    }

    private ChangeDocument document(ReplicatedLogNode node, Result result, DeletionsDocument deletes) {
        Long offset = result.offset().isPresent() ? result.offset().getAsLong() : null;
        return new ChangeDocument(
                result.outcome().name().toLowerCase(Locale.ROOT),
                rules.stream().map(Rule::toString).toList(),
                offset,
                result.outcome() == Outcome.WAITING ? Math.ceilDiv(remainingMs(node, result), 1_000) : null,
                result.cancelled(),
                deletes);
    }
}
