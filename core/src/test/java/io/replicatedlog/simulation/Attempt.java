package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.checker.History;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;

/** One append of a client: its request, which the client may repeat, and its first answer. */
final class Attempt {

    private static final String ERASURE = "an erasure";
    private static final String REASON = ",\"reason\":\"";

    final WriteQuorum w;
    final OptionalInt timeoutMs;

    /** True if the client repeats the request until it has an answer. */
    final boolean isRetried;

    private final String key;
    private final List<String> messages = new ArrayList<>();
    private final List<History.Call> calls = new ArrayList<>();

    /** The expected end of the log, relative to the actual one; empty for an append without a condition. */
    private final OptionalInt expectedEnd;

    /** The offset from which the stream of the first message must have no entry; empty for no such condition. */
    private OptionalLong expectedOfStream = OptionalLong.empty();

    /** Present if this append is an erasure, whose reason is the only message. */
    private final Optional<Erasure> erasure;

    private final boolean hasStreams;
    private boolean mayExpect;

    /** The highest committed offset that the client can have known before the first request. */
    private final long since;

    /** The number of requests that are under way to a node, and of those that have arrived. */
    private int underWay;

    private int arrived;

    private boolean isRepeated;
    private boolean isAnswered;

    /** Draws the messages and the other properties of the request. After the last fault, the request is a simple one. */
    Attempt(int client, String key, WriteQuorum w, OptionalInt timeoutMs, long since, Run run) {
        this.key = key;
        this.w = w;
        this.timeoutMs = timeoutMs;
        this.since = since;
        Random random = run.random;
        boolean erases = run.kind.erases() && !run.isHealed() && since > 0 && random.nextInt(12) == 0;
        erasure = erases ? Optional.of(erasure(since, random)) : Optional.empty();
        for (int left = run.isHealed() || erases ? 1 : size(random); left > 0; left--) {
            String message = key + "." + left + ":"
                    + (erases ? ERASURE : SampleRecords.text(random).repeat(1 + random.nextInt(10)));
            messages.add(message);
            calls.add(run.history().append(client, message, w.nodes()));
        }
        run.history().together(messages);
        // A client does not know when a new log replaces the old one, and must not repeat an append there.
        isRetried =
                run.kind == Kind.SHARED || run.kind != Kind.RESETS && random.nextInt(run.kind.erases() ? 2 : 4) == 0;
        hasStreams = run.kind.hasStreams();
        mayExpect = run.kind == Kind.STREAMS && !run.isHealed();
        boolean isConditional = run.kind != Kind.SHARED && !run.isHealed() && random.nextInt(6) == 0;
        expectedEnd = isConditional ? OptionalInt.of(random.nextInt(4) > 0 ? 0 : 1) : OptionalInt.empty();
    }

    /** Draws a stream, a prefix or one of the last entries. */
    private static Erasure erasure(long committed, Random random) {
        long before = Math.max(1, committed - random.nextInt(10));
        return switch (random.nextInt(4)) {
            case 0 -> Erasure.ofEntry(before - 1);
            case 1 -> new Erasure(random.nextBoolean() ? "r*" : "t*", before);
            default -> new Erasure("s" + (3 + random.nextInt(4)), before);
        };
    }

    /** The message that a client has appended. Of an erasure, that is the reason. */
    static String messageOf(Entry entry) {
        String text = entry.message();
        return entry.kind() == Entry.Kind.ERASURE
                ? text.substring(text.indexOf(REASON) + REASON.length(), text.length() - 2)
                : text;
    }

    /** Draws the number of messages, sometimes more than one replicate call carries. */
    private static int size(Random random) {
        return switch (random.nextInt(20)) {
            case 0 -> 6 + random.nextInt(15);
            case 1, 2, 3, 4 -> 2 + random.nextInt(4);
            default -> 1;
        };
    }

    /** A primary that is the only member records its retention. No client has appended that entry. */
    static boolean isRule(String message) {
        return message.startsWith("{");
    }

    /** The number of messages that follow this one in its append. */
    static int following(String message) {
        if (isRule(message)) {
            return 0;
        }
        int number = message.indexOf('.') + 1;
        return Integer.parseInt(message.substring(number, message.indexOf(':', number))) - 1;
    }

    /** The stream of a message, which follows from its text; {@code ""} for none. */
    static String streamOf(String message) {
        if (isRule(message)) {
            return StreamName.RULES;
        }
        if (message.endsWith(ERASURE)) {
            return Erasure.STREAM;
        }
        int kind = Math.floorMod(message.hashCode(), 10);
        if (kind >= 8) { // short streams, and rare ones
            String append = message.substring(message.indexOf(':') + 1, message.indexOf('.'));
            return kind == 8 ? "t" + Integer.parseInt(append) / 8 : "r" + Math.floorMod(message.hashCode(), 7);
        }
        return kind < 3 ? "" : "s" + kind;
    }

    /** The request to a node whose log has this end. */
    Append request(long end) {
        return new Append(
                key,
                isRepeated ? OptionalLong.of(since) : OptionalLong.empty(),
                messages.stream()
                        .map(message -> erasure.map(one -> one.message(REASON + message + '"'))
                                .orElse(message)
                                .getBytes(UTF_8))
                        .toList(),
                hasStreams ? streams(end) : AppendStreams.NONE,
                w,
                expectedEnd.isPresent() ? Set.of(end + expectedEnd.getAsInt()) : Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "client",
                erasure.isPresent() ? Entry.Kind.ERASURE : Entry.Kind.MESSAGE);
    }

    private AppendStreams streams(long end) {
        List<String> streams = messages.stream().map(Attempt::streamOf).toList();
        String first = streams.get(0);
        int kind = Math.floorMod(key.hashCode(), 30);
        if (mayExpect && !first.isEmpty() && kind < 10) {
            expectedOfStream = OptionalLong.of(Math.max(0, end - kind)); // often too low
        }
        mayExpect = false; // a repeated request is the same
        return new AppendStreams(
                streams, expectedOfStream.isPresent() ? Map.of(first, expectedOfStream.getAsLong()) : Map.of());
    }

    void assertConditionHeld() {
        assertThat(expectedEnd.orElse(0))
                .as("the expected end of an accepted append, relative to the end of the log")
                .isZero();
    }

    /**
     * Checks that the stream had no entry where the client expected none.
     *
     * @param log the messages of the log that accepted the append
     * @param start of that log; a stream may be forgotten below it
     */
    void assertStreamWasAsExpected(List<String> log, long start) {
        expectedOfStream.ifPresent(expected -> {
            int first = log.indexOf(messages.get(0));
            assertThat(log.subList((int) Math.min(Math.max(expected, start), first), first))
                    .as(
                            "the messages from %d to %d, where a client expected none of stream %s",
                            expected, first, streamOf(messages.get(0)))
                    .noneMatch(message -> streamOf(message).equals(streamOf(messages.get(0))));
        });
    }

    void sent() {
        underWay++;
    }

    /** @return the number of the request that has arrived */
    int arrived() {
        underWay--;
        return ++arrived;
    }

    /**
     * Refuses the request for its condition. The client concludes that no earlier request has stored the append. Only a
     * request that arrives later can still do that: a trim, or a longer log, may meet the condition.
     *
     * @param request as {@link #arrived} has returned
     */
    void conflicted(int request) {
        if (request == arrived && underWay == 0) {
            answer(index -> calls.get(index).refused());
        }
    }

    /** Notes that the client repeats the request. */
    void repeat() {
        isRepeated = true;
        calls.forEach(History.Call::repeated);
    }

    String firstMessage() {
        return messages.get(0);
    }

    boolean isAnswered() {
        return isAnswered;
    }

    /** @param last the offset of the last message */
    void acknowledged(long last) {
        answer(index -> calls.get(index).acknowledged(last - (calls.size() - 1) + index));
    }

    /** @param last the offset of the last message */
    void stored(long last, int acks) {
        answer(index -> calls.get(index).stored(last - (calls.size() - 1) + index, acks));
    }

    /** Refuses the request. After a repetition, this is no answer: an earlier request may have succeeded. */
    void refused() {
        if (!isRepeated) {
            answer(index -> calls.get(index).refused());
        }
    }

    /** Notes that a node does not know the outcome. */
    void unknown() {
        if (!isRetried) {
            giveUp();
        }
    }

    void giveUp() {
        answer(index -> calls.get(index).unknown());
    }

    /** Passes the first answer to the history, for each message. */
    private void answer(IntConsumer eachMessage) {
        if (!isAnswered) {
            isAnswered = true;
            for (int index = 0; index < calls.size(); index++) {
                eachMessage.accept(index);
            }
        }
    }
}
