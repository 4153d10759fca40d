package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.AdminCalls.Answer;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.LoggedErasures;
import io.replicatedlog.cli.calls.NodeStates;
import io.replicatedlog.cli.calls.NodeStorage;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.StoredText;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.postgres.outbox.Relay;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "erase",
        description = "Erase one message, or those of a stream or prefix, for example for a GDPR request.")
final class Erase implements Callable<Integer> {

    private static final String NOTHING_ERASED = "nothing was erased";

    private static final String PATH = "/api/v1/erase";

    /** By the prefix of the log's own streams, their content and the effect of an erasure. */
    private static final Map<String, String> BOOKKEEPING = Map.of(
            StreamName.POSITIONS,
                    "the positions of consumers. A consumer that loses its position can repeat all its entries. To retire one, use consumers delete",
            StreamName.FAILED,
                    "the failed entries of consumers, which can then no longer be retried. To end an alert, use consumers dismiss",
            Relay.RECEIPTS, "the receipts of outboxes. Without them, an outbox may not know which rows it has sent");

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "STREAM", description = "A stream, or a prefix like 'mail-*'.")
    String streams;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Until.class,
            description = "Only entries from before a time: " + Moments.FORMS + ".")
    OffsetDateTime until;

    @Option(names = "--offset", paramLabel = "OFFSET", description = "One entry, in place of STREAM.")
    Long offset;

    @Option(
            names = "--log-id",
            paramLabel = "ID",
            description = "The log that the offset belongs to. A restored log refuses the erasure.")
    UUID logId;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            converter = StoredText.class,
            description = "Why you are erasing. This text stays in the log and cannot be erased.")
    String reason = "";

    @Option(
            names = "--trimmed",
            description = "Erase even if the messages remain only in an archive. Cannot be combined with --until.")
    boolean mayBeTrimmed;

    @Option(
            names = "--wait",
            description = "Wait until every node, even a stopped one, has removed the messages from its files.")
    boolean isWaiting;

    @Option(
            names = "--wait-for",
            paramLabel = "OFFSET",
            description = "Erase nothing, but wait like --wait for the earlier erasure at this offset.")
    Long awaited;

    @Option(names = "--dry-run", description = "Only count the messages that would be erased.")
    boolean isDryRun;

    @Option(names = "--json", description = "Write the result as a JSON object.")
    boolean isJson;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required in scripts.")
    boolean isConfirmed;

    Erase(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (awaited != null) {
            awaitEarlierErasure();
            return 0;
        }
        requireSelection();
        if (!isDryRun) {
            shell.requireConsent("erase", isConfirmed);
        }
        shell.ending().reached(NOTHING_ERASED);
        AdminCalls calls = new AdminCalls(shell, connection);
        Answer state = calls.state();
        // The request is repeated until its entry is committed, so it must not name an entry that is still to come.
        if (offset != null
                && (logId == null || logId.toString().equals(state.body().getString("logId", "")))) {
            requireCommitted(offset, state);
        }
        boolean isAnnounced = !isDryRun && announce(calls, state.node());
        Answer answer = calls.request("POST", PATH, body(isDryRun), any -> true);
        if (AdminCalls.LOG_REPLACED.equals(answer.type())) {
            throw new CommandFailure("This is not log " + logId
                    + ", so its offsets may mean other entries. Find the message again with read --where or --contains; "
                    + NOTHING_ERASED);
        }
        if (answer.type().endsWith(":trimmed")) {
            throw new CommandFailure(
                    "The log has trimmed offset " + offset + ". To erase that message from an archive, add --trimmed");
        }
        if (answer.isSuccess() && !isAnnounced) {
            warnings().forEach(shell::note);
        }
        if (isDryRun) {
            showPreview(answer, mayBeTrimmed || offset == null && isTrimmed(state));
            return 0;
        }
        long known =
                answer.isSuccess() ? answer.body().getJsonNumber("offset").longValue() : earlierErasure(calls, answer);
        // A repeated command also waits for the erasures of copies, which may have come later.
        long last = answer.isSuccess() ? known : Math.max(known, committed(calls.state()) - 1);
        String done = answer.isSuccess()
                ? "Erased " + selection() + ". The erasure is at offset " + last
                : "Nothing is left of " + selection()
                        + (known >= 0 ? ". The last erasure of " + streams + " is at offset " + known : "");
        shell.ending().reached(unfinished(last));
        if (!isJson) {
            shell.print(done);
            if (offset != null && state.body().containsKey("logId")) {
                shell.print("To repeat this erasure after a restore, note:  --offset " + offset + " --log-id "
                        + state.body().getString("logId"));
            }
            if (offset == null && answer.body().get("erased") instanceof JsonObject erased) {
                shell.print("That was " + counts(erased));
            }
        }
        reportFiles(calls, state, answer.isSuccess() ? answer.body() : JsonValue.EMPTY_JSON_OBJECT, last);
        return 0;
    }

    /** Sends no erasure, because a second one would also take the entries that were added since the first. */
    private void awaitEarlierErasure() throws InterruptedException {
        if (awaited < 0) {
            throw connection.misuse("--wait-for must be at least 0");
        }
        if (Stream.of(streams, offset, until, logId).anyMatch(Objects::nonNull) || mayBeTrimmed || isDryRun) {
            throw connection.misuse("--wait-for erases nothing, so it takes neither a selection nor --dry-run");
        }
        isWaiting = true;
        shell.ending().reached(unfinished(awaited));
        AdminCalls calls = new AdminCalls(shell, connection);
        Answer state = calls.state();
        requireCommitted(awaited, state);
        reportFiles(calls, state, JsonValue.EMPTY_JSON_OBJECT, awaited);
    }

    /**
     * Says which nodes have finished the erasures up to an offset.
     *
     * @param erasure the response to a new erasure; empty if there is none
     */
    private void reportFiles(AdminCalls calls, Answer state, JsonObject erasure, long last)
            throws InterruptedException {
        if (isWaiting && !isJson) {
            shell.print("Waiting for the nodes' files. By default, a node rewrites them at most every five minutes");
        }
        List<String> nodes = NodeStates.nodesOf(state.body());
        Map<String, NodeStorage> storages = storages(calls, nodes, last);
        Optional<String> left = left(storages, nodes, last);
        if (isJson) {
            shell.print(json(erasure, storages, silent(storages, nodes), last));
        } else if (left.isEmpty()) {
            shell.print("The messages are gone from the log files of " + String.join(", ", storages.keySet()));
        } else if (!isWaiting) {
            shell.print(left.get() + ". That can take minutes; " + howToWait(last));
        }
        if (isWaiting && left.isPresent()) {
            throw new CommandFailure(left.get() + "; " + howToWait(last));
        }
    }

    private static String unfinished(long erasure) {
        return "the messages are hidden, but files may still have them; " + howToWait(erasure);
    }

    private static String howToWait(long erasure) {
        return "to wait, run erase --wait-for " + erasure;
    }

    private static long committed(Answer state) {
        return state.body().getJsonNumber("committed").longValue();
    }

    private static void requireCommitted(long offset, Answer state) {
        if (offset >= committed(state)) {
            throw new CommandFailure("Offset " + offset + " is not committed: the log ends at " + committed(state)
                    + " at " + state.node() + "; " + NOTHING_ERASED);
        }
    }

    /**
     * Says the effect in advance: to an operator, who must agree, and to a script that erases the log's own streams.
     *
     * @return false if nothing was said
     */
    private boolean announce(AdminCalls calls, String node) throws IOException {
        if (isConfirmed && bookkeeping().isEmpty()) {
            return false;
        }
        String what = selection() + details(calls, node) + " at " + node;
        warnings().forEach(shell::note);
        if (isConfirmed) {
            shell.note("Erasing " + what);
        } else if (!shell.confirms(() -> "Erase " + what + "? This cannot be undone.")) {
            throw new CommandFailure("Not confirmed; " + NOTHING_ERASED);
        }
        return true;
    }

    private List<String> warnings() {
        List<String> lines = new ArrayList<>(bookkeeping());
        if (offset != null || until != null && lines.isEmpty()) {
            lines.add(
                    "Note: a client's decide refuses a stream with an erased event, unless it starts at a later snapshot or accepts erased entries");
        }
        if (offset != null) {
            lines.add(
                    "If you append a replacement, give it a type of its own: consumers handle it as a new event, and could bill an order again");
        }
        return lines;
    }

    /** The effects on those of the log's own streams that are selected. */
    private List<String> bookkeeping() {
        return BOOKKEEPING.entrySet().stream()
                .filter(own ->
                        streams != null && StreamPattern.ofPrefix(own.getKey()).overlaps(StreamPattern.of(streams)))
                .map(own -> "The streams " + StreamPattern.ofPrefix(own.getKey()) + " have " + own.getValue())
                .toList();
    }

    /** A person who means months by {@code 6m} would erase nearly everything. */
    record Until(Shell shell) implements ITypeConverter<OffsetDateTime> {

        @Override
        public OffsetDateTime convert(String text) {
            Age.parse(text.strip()).flatMap(Age::ambiguity).ifPresent(advice -> {
                throw new TypeConversionException(advice);
            });
            return Moments.of(shell).parse(text);
        }
    }

    private void requireSelection() {
        if ((streams == null) == (offset == null) || offset != null && until != null) {
            throw connection.misuse("Give either STREAM, optionally with --until, or --offset");
        }
        if (isDryRun && isWaiting) {
            throw connection.misuse("--dry-run cannot be combined with --wait");
        }
        if (offset != null && offset < 0) {
            throw connection.misuse("--offset must be at least 0");
        }
        if (streams != null && !Erasure.isSelection(streams)) {
            throw connection.misuse("STREAM must be a name, or a prefix that is not empty with * behind it; a name has "
                    + StreamName.ALLOWED);
        }
    }

    private String selection() {
        if (offset != null) {
            return "the message at offset " + offset;
        }
        return "the messages of " + (StreamPattern.of(streams).isPrefix() ? "all streams " : "the stream ") + streams
                + (until == null ? "" : " from before " + until.toInstant());
    }

    private static boolean isTrimmed(Answer state) {
        return state.body().get("start") instanceof JsonNumber start && start.longValue() > 0;
    }

    private void showPreview(Answer preview, boolean reachesArchives) {
        shell.ending().reached(NOTHING_ERASED);
        if (!preview.isSuccess()) {
            throw AdminCalls.failure(List.of(preview));
        }
        shell.show(
                isJson
                        ? preview.body().toString()
                        : "Would erase " + counts(preview.body())
                                + (reachesArchives ? ", and what only archives have" : "") + "; " + NOTHING_ERASED);
    }

    private static String counts(JsonObject preview) {
        long copies = preview.getJsonNumber("copies").longValue();
        return (preview.getBoolean("complete") ? "" : "at least ")
                + Words.count(preview.getJsonNumber("messages").longValue(), "message", "messages") + " of "
                + Words.count(preview.getJsonNumber("streams").longValue(), "stream", "streams")
                + (copies == 0
                        ? ""
                        : ", and " + Words.count(copies, "copy", "copies") + " that consumers have set aside");
    }

    /** Lets the operator notice a wrong selection. Empty if the node does not tell. */
    private String details(AdminCalls calls, String node) {
        if (offset == null) {
            Answer preview = calls.post(node, PATH, body(true)).join();
            if (preview.status() == 403 || preview.type().equals(AdminCalls.CANNOT_ERASE)) {
                throw AdminCalls.failure(List.of(preview));
            }
            return preview.isSuccess() ? " (" + counts(preview.body()) + ")" : "";
        }
        Answer entry = calls.get(node, "/api/v1/entries/" + offset).join();
        return entry.isSuccess()
                ? " (" + entry.body().getString("stream", "no stream") + ", "
                        + Instant.ofEpochMilli(
                                entry.body().getJsonNumber("timestamp").longValue()) + ")"
                : "";
    }

    private String body(boolean onlyCounts) {
        return JsonLine.of(json -> {
            if (offset != null) {
                json.write("offset", offset);
            } else {
                json.write("streams", streams);
            }
            if (until != null) {
                json.write("until", until.toInstant().toString());
            }
            if (logId != null) {
                json.write("logId", logId.toString());
            }
            json.write("reason", reason);
            if (mayBeTrimmed) {
                json.write("trimmed", true);
            }
            if (onlyCounts) {
                json.write("dryRun", true);
            }
        });
    }

    /**
     * Accepts a refusal if {@code --wait} repeats an earlier request. A mistyped name gets the same refusal, but has no erasure.
     *
     * @return the offset of the last erasure of the selection; -1 if that is unknown
     */
    private long earlierErasure(AdminCalls calls, Answer refusal) throws InterruptedException {
        if (!isWaiting || !refusal.type().equals(AdminCalls.NOTHING_TO_ERASE)) {
            throw AdminCalls.failure(List.of(refusal));
        }
        if (offset != null) {
            return -1;
        }
        AtomicLong newest = new AtomicLong(-1);
        try (LogClient log = connection.client().build()) {
            new LoggedErasures(log, Level.LINEARIZABLE)
                    .readNew(erasure -> erasure.selection()
                            .filter(selection -> selection.streams().equals(streams))
                            .ifPresent(same -> newest.set(erasure.offset())));
        } catch (LogException e) {
            // The role log-eraser cannot read the erasures, but the refusal tells a known stream from a mistyped one.
            if (e instanceof RefusedException denied
                    && denied.status() == 403
                    && refusal.cause().startsWith("No message of")) {
                return -1;
            }
            throw new CommandFailure(refusal.cause() + ". Cannot look for an earlier erasure: " + e.getMessage(), e);
        }
        if (newest.get() < 0) {
            throw AdminCalls.failure(List.of(refusal));
        }
        return newest.get();
    }

    /** The nodes that answer. With {@code --wait}, all do and have finished the erasures up to an offset, unless the time is up. */
    private Map<String, NodeStorage> storages(AdminCalls calls, List<String> nodes, long last)
            throws InterruptedException {
        long sinceNanos = System.nanoTime();
        while (true) {
            NodeStates states = new NodeStates();
            states.ask(calls, calls.logs().nodes(), nodes).join();
            Map<String, NodeStorage> storages = states.storages();
            boolean isTimeUp = connection.timeoutSeconds != null
                    && System.nanoTime() - sinceNanos > connection.timeout().toNanos();
            Optional<String> left = left(storages, nodes, last);
            if (!isWaiting || isTimeUp || left.isEmpty()) {
                return storages;
            }
            calls.pause(left.get());
        }
    }

    private static List<String> silent(Map<String, NodeStorage> storages, List<String> nodes) {
        return nodes.stream().filter(node -> !storages.containsKey(node)).toList();
    }

    /** Says where the messages may still be; empty if they are gone from every node. */
    private static Optional<String> left(Map<String, NodeStorage> storages, List<String> nodes, long last) {
        List<String> late = storages.values().stream()
                .filter(storage -> !storage.hasErased(last))
                .map(NodeStorage::describe)
                .toList();
        List<String> silent = silent(storages, nodes);
        List<String> places = new ArrayList<>();
        if (!late.isEmpty()) {
            places.add("still in the files of " + String.join(", ", late));
        }
        if (!silent.isEmpty()) {
            places.add(String.join(", ", silent) + " did not answer, and may still have them");
        } else if (storages.isEmpty()) {
            places.add("no node reports on its files");
        }
        return places.isEmpty()
                ? Optional.empty()
                : Optional.of("The messages are hidden, but " + String.join(", and ", places));
    }

    private static String json(JsonObject erasure, Map<String, NodeStorage> storages, List<String> silent, long last) {
        return JsonLine.of(json -> {
            Stream.of("offset", "timestamp", "before", "erased")
                    .filter(erasure::containsKey)
                    .forEach(name -> json.write(name, erasure.get(name)));
            json.writeStartArray("nodes");
            for (NodeStorage storage : storages.values()) {
                json.writeStartObject().write("url", storage.url()).write("done", storage.hasErased(last));
                json.writeStartArray("keptFiles");
                storage.keptFiles().forEach(json::write);
                json.writeEnd().writeEnd();
            }
            json.writeEnd().writeStartArray("unanswered");
            silent.forEach(json::write);
            json.writeEnd();
        });
    }
}
