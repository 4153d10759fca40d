package io.replicatedlog.erasure;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.RulesMark;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Checks and appends erasures at the primary. Each method may wait for the disk, and throws a {@link RequestRefusedException} if the
 * erasure is forbidden, or would erase nothing. Thread-safe.
 */
public final class ErasureRequests {

    /** The longest wait for a majority. It is shorter than the time-out of a node that forwards the request. */
    private static final int TIMEOUT_MS = 5_000;

    /** The limit of erasures in one atomic append. */
    private static final int MAX_AT_ONCE = 1_000;

    private static final String ERASE_TRIMMED =
            "To erase trimmed messages from an archive, add --trimmed, or \"trimmed\":true";

    private static final String OF_COPY = reason("a consumer's copy of an erased entry");

    private final ShownRecords shown;
    private final Log log;
    private final RulesWriter rules;
    private final MeasuredAges ages;
    private final Selections selections;
    private final FailedCopies copies;
    private final LateCopies lateCopies;
    private final AppendIntake intake;
    private final Clock clock;

    /**
     * The parts of an erasure beside its selection.
     *
     * @param reason empty for none
     * @param writer empty for none
     */
    public record Cause(String reason, String writer) {}

    /** A committed erasure, with its own offset and time. The erasures of its copies precede it. */
    public record Committed(Erasure erasure, long offset, long timestamp) {}

    /**
     * The messages that an erasure would take from the log.
     *
     * @param copies the records of consumers that would go with them
     * @param isComplete false if the count ended at its limit of time
     */
    public record Preview(long messages, long streams, long copies, boolean isComplete) {}

    public ErasureRequests(
            ShownRecords shown, NamedStreams streams, RulesWriter rules, MeasuredAges ages, Clock clock) {
        this.shown = shown;
        this.log = shown.log();
        this.rules = rules;
        this.ages = ages;
        this.selections = new Selections(log, streams);
        this.copies = new FailedCopies(log, streams);
        this.intake = rules.intake();
        this.clock = clock;
        this.lateCopies = new LateCopies(
                shown,
                intake.primary(),
                copies,
                late -> append(ofCopies(late), "", intake.primary().markRules()));
    }

    /** An erasure that has passed its checks, with the copies that consumers have made of its entries. */
    public final class Checked {
        private final Erasure erasure;
        private final String members;
        private final RulesMark mark;
        private final long searchedEnd;
        private final NavigableSet<Long> copied;

        /**
         * @param from no selected message is below this offset
         * @param members of the erasure's JSON, each after a comma
         */
        private Checked(Erasure erasure, long from, String members, RulesMark mark) {
            this.erasure = erasure;
            this.members = members;
            this.mark = mark;
            this.searchedEnd = shown.readers().end(ReadLevel.COMMITTED);
            this.copied = copies.find(from, copy -> erasure.selects(copy.original(), copy.stream()));
        }

        /** @param limitMs the longest time of the count */
        public Preview preview(long limitMs) {
            if (erasure.isOfOneEntry()) {
                long offset = erasure.before() - 1;
                boolean isThere = offset >= log.start();
                boolean hasStream = isThere && !entryAt(offset).stream().isEmpty();
                return new Preview(isThere ? 1 : 0, hasStream ? 1 : 0, copied.size(), true);
            }
            Selections.Count count = selections.count(erasure, clock, limitMs);
            return new Preview(count.messages(), count.streams(), copied.size(), count.isComplete());
        }

        public CompletionStage<Committed> append(Cause cause) {
            List<String> messages = ofCopies(copied);
            messages.add(erasure.message(members + reason(cause.reason())));
            return ErasureRequests.this
                    .append(messages, cause.writer(), mark)
                    .whenComplete((last, failure) -> lateCopies.checkAgain(searchedEnd))
                    .thenApply(last -> new Committed(erasure, last.offset(), last.timestamp()));
        }
    }

    /**
     * Selects the entries that streams have so far.
     *
     * @param streams a valid {@link Erasure#streams}
     * @param until only entries that were appended before this time
     * @param mayBeTrimmed also if only backups may have the messages: after a trim, or a restore of a part. They apply the erasure once they have it
     */
    public Checked ofStreams(String streams, Optional<Instant> until, boolean mayBeTrimmed) {
        return checked(
                streams,
                until,
                mayBeTrimmed,
                () -> until.map(time -> new TimeRange(Long.MIN_VALUE, time.toEpochMilli()).until(log, log.end()))
                        .orElseGet(log::end));
    }

    /**
     * Selects the entries of streams below an offset. So a request that comes late or twice erases no newer entry.
     *
     * @param mayBeTrimmed as for {@link #ofStreams}
     */
    public Checked ofStreamsBefore(String streams, long before, boolean mayBeTrimmed) {
        return checked(streams, Optional.empty(), mayBeTrimmed, () -> {
            long committed = shown.readers().end(ReadLevel.COMMITTED);
            if (before > committed) {
                throw RequestRefusedException.notCommitted(committed, "erase the entries below offset " + before);
            }
            return before;
        });
    }

    /** @throws OtherLogException unless the primary has this log */
    public void requireLog(UUID expected) {
        UUID present = intake.primary().markRules().epoch().logId();
        if (!present.equals(expected)) {
            throw new OtherLogException(expected, present);
        }
    }

    /**
     * The checks of every request to erase streams.
     *
     * @param before supplies {@link Erasure#before}, once the primary is known to be established
     */
    private Checked checked(String streams, Optional<Instant> until, boolean mayBeTrimmed, LongSupplier before) {
        Seen seen = rules.see();
        Erasure erasure = new Erasure(streams, before.getAsLong());
        requireUnprotectedOrExpired(seen.newest().streams(), streams, erasure.before());
        Checked checked = new Checked(
                erasure, 0, until.map(time -> ",\"until\":\"" + time + '"').orElse(""), seen.mark());
        if (!(mayBeTrimmed && erasure.before() > 0) && checked.copied.isEmpty() && !selections.hasMessage(erasure, 0)) {
            throw new RequestRefusedException(
                    Reason.NOTHING_TO_ERASE,
                    selections.lacksStreams(erasure)
                            ? "The log has no stream " + streams + ": check the name" + ifTrimmed()
                            : "No message of " + streams
                                    + until.map(time -> " from before " + time + " is left, or there never was one")
                                            .orElse((erasure.before() < log.end()
                                                            ? " below offset " + erasure.before()
                                                            : "")
                                                    + " is left: all are erased or trimmed" + ifTrimmed()));
        }
        return checked;
    }

    private String ifTrimmed() {
        return log.start() == 0 ? "" : ". " + ERASE_TRIMMED;
    }

    /**
     * Selects one entry.
     *
     * @param mayBeTrimmed as for {@link #ofStreams}
     * @param requireRight receives the entry's stream; empty for none, and for a trimmed entry
     * @throws io.replicatedlog.log.TrimmedException if the entry is trimmed, and must not be
     */
    public Checked ofEntry(long offset, boolean mayBeTrimmed, Consumer<String> requireRight) {
        Seen seen = rules.see();
        StreamRules guards = seen.newest().streams();
        if (mayBeTrimmed && offset < log.start()) {
            requireRight.accept("");
            Stream.concat(guards.holds().stream(), guards.protect().stream())
                    .forEach(any -> requireUnprotected(
                            guards,
                            any,
                            "The entry at offset " + offset + " is trimmed, and could be a protected one"));
            return new Checked(Erasure.ofEntry(offset), offset, "", seen.mark());
        }
        long committed = shown.readers().end(ReadLevel.COMMITTED);
        if (offset >= committed) {
            throw RequestRefusedException.notCommitted(committed, "erase the entry at offset " + offset);
        }
        Entry entry = entryAt(offset);
        requireRight.accept(entry.stream());
        if (entry.kind() == Entry.Kind.ERASURE) {
            throw new RequestRefusedException(
                    Reason.CANNOT_ERASE,
                    "The entry at offset " + offset + " is an erasure, and erasures cannot be erased");
        }
        if (entry.kind() == Entry.Kind.RULES) {
            throw new RequestRefusedException(
                    Reason.CANNOT_ERASE, "The entry at offset " + offset + " changes the rules, and cannot be erased");
        }
        if (entry.kind() == Entry.Kind.ERASED) {
            throw new RequestRefusedException(
                    Reason.NOTHING_TO_ERASE, "The entry at offset " + offset + " is erased already");
        }
        requireUnprotected(
                guards,
                entry.stream(),
                "The entry at offset " + offset + " is in the protected stream " + entry.stream());
        return new Checked(Erasure.ofEntry(offset), offset, "", seen.mark());
    }

    private Entry entryAt(long offset) {
        return shown.one(offset, ReadLevel.COMMITTED).headerAt(offset);
    }

    private static void requireUnprotected(StreamRules guards, String streams, String what) {
        guards.holdIn(streams)
                .map(hold -> "the log has the rule " + hold)
                .or(() -> guards.protectionIn(streams))
                .ifPresent(source -> {
                    throw new RequestRefusedException(
                            Reason.CANNOT_ERASE, what + ": " + source + ". Nothing was erased");
                });
    }

    /** An operator may erase the protected entries that have reached the age of their own rule, as expiry soon would. */
    private void requireUnprotectedOrExpired(StreamRules guards, String streams, long before) {
        Optional<StreamRules.Expire> rule = guards.expiryOfProtected(streams)
                .filter(_ -> guards.holdIn(streams).isEmpty());
        if (rule.filter(own -> before <= ages.olderThan(own.age().ms())).isEmpty()) {
            requireUnprotected(
                    guards,
                    streams,
                    "The erasure of " + streams + " could select protected entries"
                            + rule.map(own -> " whose measured age is below " + own.age())
                                    .orElse(""));
        }
    }

    /**
     * Appends an erasure of expiry. The rules below the mark have chosen its selection, so no protection applies.
     *
     * @param from no message of these streams is below this offset
     * @param isTrimmed true if archives have messages to erase
     * @return false if there is nothing to erase
     */
    boolean expire(Erasure erasure, long from, boolean isTrimmed, String reason, RulesMark mark) {
        boolean isNeeded = isTrimmed || selections.hasMessage(erasure, from);
        if (isNeeded) {
            new Checked(erasure, from, "", mark).append(new Cause(reason, ""));
        }
        return isNeeded;
    }

    /**
     * Counts the messages of some streams that would expire under other rules.
     *
     * @param laterMs the time until these rules apply
     * @param limitMs the longest time of the count
     */
    public Preview previewExpiry(StreamRules next, List<StreamPattern> streams, long laterMs, long limitMs) {
        Selections.Count count = selections.count(
                next.expire().isEmpty() ? List.of() : streams,
                stream -> next.ruleOf(stream)
                        .map(rule -> ages.olderThan(rule.age().ms(), laterMs))
                        .orElse(0L),
                clock,
                limitMs);
        return new Preview(count.messages(), count.streams(), 0, count.isComplete());
    }

    /** Erases the copies that consumers have made of erased entries. Call it regularly, on every node. */
    public void eraseLateCopies() {
        lateCopies.run();
    }

    private static List<String> ofCopies(NavigableSet<Long> offsets) {
        List<String> messages = new ArrayList<>();
        offsets.forEach(offset -> messages.add(Erasure.ofEntry(offset).message(OF_COPY)));
        return messages;
    }

    private static String reason(String text) {
        return text.isEmpty()
                ? ""
                : ",\"reason\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    /** The offset and the time of an append's last entry. */
    private record Last(long offset, long timestamp) {}

    /** @return completes once the last of the erasures is committed; with {@code null} if there is none */
    private CompletionStage<Last> append(List<String> messages, String writer, RulesMark mark) {
        int nodes = intake.primary().memberCount();
        CompletionStage<Last> last = CompletableFuture.completedStage(null);
        for (int from = 0; from < messages.size(); from += MAX_AT_ONCE) {
            List<String> some = messages.subList(from, Math.min(messages.size(), from + MAX_AT_ONCE));
            Append.Accepted accepted =
                    intake.append(Append.ofErasures(some, writer, mark.epoch().logId(), nodes), mark, TIMEOUT_MS);
            last = accepted.outcome().thenApply(outcome -> {
                if (!outcome.satisfied()) {
                    throw InDoubtException.ofErasure(outcome.offset());
                }
                return new Last(outcome.offset(), accepted.timestamp());
            });
        }
        return last;
    }
}
