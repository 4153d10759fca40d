package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.BLAME;
import static io.replicatedlog.client.consumer.ConsumerInvariants.IDLE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.NO_FALSE_LOSS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.NO_GAP;
import static io.replicatedlog.client.consumer.ConsumerInvariants.ONE_ACTIVE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.ONE_WRITER;
import static io.replicatedlog.client.consumer.ConsumerInvariants.ORDER;
import static io.replicatedlog.client.consumer.ConsumerInvariants.OUTAGE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.OUTPUT_ONCE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROGRESS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROMPT;
import static io.replicatedlog.client.consumer.ConsumerInvariants.VISIBLE;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.replicatedlog.consumers.PositionChanges;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the {@link ConsumerSimulation}. {@code -Dseed=N} repeats one run, and {@code -Dseeds=N} sets their number. */
@Tag("slow")
class ConsumerSimulationTest {

    private static final int SEEDS = 2 * Integer.getInteger("seeds.percent", 100);

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant(
                        "set an entry aside by moving the position past it",
                        ConsumerInvariants.ACCOUNTED,
                        PositionChanges.class,
                        "if (!old.isOwnerAware()) { ConsumerState.Unread earlier = unreadBefore(old, offset, 1);",
                        "if (offset >= 0) { ConsumerState.Unread earlier = unreadBefore(old, 0, 1);"),
                new Mutant(
                        "dismiss the older failed entries with a chosen one",
                        ConsumerInvariants.ACCOUNTED,
                        PositionChanges.class,
                        "requiredRecords(old, entries)::contains,",
                        "record -> requiredRecords(old, entries).stream().anyMatch(chosen -> record <= chosen),"),
                new Mutant(
                        "dismiss entries that have failed since the list",
                        ConsumerInvariants.ACCOUNTED,
                        PositionChanges.class,
                        "rearranged(old, record -> record < before,",
                        "rearranged(old, record -> true,"),
                new Mutant(
                        "let a rewind pass entries in silence",
                        ConsumerInvariants.ACCOUNTED,
                        PositionChanges.class,
                        "unreadBefore(old, rewind.after().next(),",
                        "unreadBefore(old, old.next(),"),
                new Mutant(
                        "close the older records with a chosen retry",
                        VISIBLE,
                        RetryPlan.class,
                        "Math.min(next, retryUntil)",
                        "Math.min(next, until())"),
                new Mutant(
                        "repeat the window after a retry",
                        ConsumerInvariants.ALONE,
                        ConsumerRules.class,
                        "if (isOwner() && !mustCheckStart)",
                        "if (!isOwner() && mustCheckStart)"),
                new Mutant(
                        "try a retried entry for ever",
                        ConsumerInvariants.FAILING,
                        Backlog.class,
                        "== Integer.MAX_VALUE ? 1 : options.attempts()",
                        "== Integer.MAX_VALUE ? 1_000 : options.attempts()"),
                new Mutant(
                        "blame the first unread entry for any failure",
                        ConsumerInvariants.FAILING,
                        Backlog.class,
                        "new Failing(attempt.offset(), failures,",
                        "new Failing(position(), failures,"),
                new Mutant(
                        "let refused entries take every probe",
                        ConsumerInvariants.SOUND,
                        ParallelWindow.class,
                        "nowMs < outage.freshAtMs() ? null",
                        "nowMs < Long.MAX_VALUE ? null"),
                new Mutant(
                        "take a refused stream for an outage",
                        ConsumerInvariants.SOUND,
                        Outage.class,
                        "!isFresh && successes > attempt.retry().successes()",
                        "false"),
                new Mutant(
                        "deliver a waiting entry unchecked",
                        ConsumerInvariants.ERASED,
                        Freshness.class,
                        "return nowMs <= attempt.seenMs + FRESH_MS;",
                        "return true;"),
                new Mutant(
                        "store a position past unacknowledged entries",
                        NO_GAP,
                        Backlog.class,
                        "return hasUnacknowledged() ? window.first().place() : readEnd;",
                        "return window.waiting.isEmpty() ? readEnd : window.waiting.getFirst().place();"),
                new Mutant(
                        "pass trimmed entries in silence",
                        NO_GAP,
                        ConsumerRules.class,
                        "warnings.report(WARNING, unreportedLoss);",
                        ""),
                new Mutant(
                        "repeat a failed entry after the later ones",
                        ORDER,
                        OrderedWindow.class,
                        "waiting.addFirst(last.again(",
                        "waiting.addLast(last.again("),
                new Mutant(
                        "store a position after a failed condition, without reading again",
                        ONE_WRITER,
                        ConsumerRules.class,
                        "position, expected,",
                        "position, backOffs == 0 ? expected : new Bookmark(expected.logId(), Long.MAX_VALUE),"),
                new Mutant(
                        "take over after the own lease, not the owner's",
                        ONE_WRITER,
                        ConsumerRules.class,
                        "isPartOver(stored.leaseMs()",
                        "isPartOver(options.leaseMs()"),
                new Mutant(
                        "count the lease from the answer",
                        ONE_ACTIVE,
                        ConsumerRules.class,
                        "? sentMs + graceMs : LONG_AGO;",
                        "? storedSeenMs + graceMs : LONG_AGO;"),
                new Mutant(
                        "keep output that is stored",
                        OUTPUT_ONCE,
                        ConsumerRules.class,
                        "backlog.saved(storedPlace());",
                        "backlog.saved(storedPlace() - 1);"),
                new Mutant(
                        "never read again after a broken subscription",
                        PROGRESS,
                        ConsumerRules.class,
                        "readAgain(failure, RECONNECT_MS);",
                        ""),
                new Mutant(
                        "count a failure during a stop",
                        NO_GAP,
                        ConsumerRules.class,
                        "if (isStopping() || isPlatformStopping)",
                        "if (isPlatformStopping)"),
                new Mutant(
                        "keep a loss out of the position",
                        VISIBLE,
                        ConsumerRules.class,
                        "lostBelow = Math.max(lostBelow, below);",
                        ""),
                new Mutant(
                        "keep failed entries out of the position",
                        VISIBLE,
                        ConsumerRules.class,
                        " + batch.failed(),",
                        ","),
                new Mutant(
                        "end a retry with its first position",
                        VISIBLE,
                        ConsumerRules.class,
                        "before.plan().after(batch.next())",
                        "before.plan().after(Long.MAX_VALUE)"),
                new Mutant(
                        "ignore the request for a retry",
                        ConsumerInvariants.RETRY,
                        ConsumerRules.class,
                        "stored.plan().isAsked() && !backlog.isRetry();",
                        "stored.plan().until() < 0;"),
                new Mutant(
                        "wait for a hanging handler after a rewind",
                        PROGRESS,
                        HandlerCalls.class,
                        "Math.min(call.overruledMs, world.nowMs());",
                        "Alarm.NEVER; areOverruled = false;"),
                new Mutant(
                        "count no take-over as an attempt",
                        PROGRESS,
                        ConsumerRules.class,
                        "mayHaveEndedOwner && hasSuspects",
                        "!mayHaveEndedOwner && wasOwner && hasSuspects"),
                new Mutant(
                        "blame the first entry for the end of any owner",
                        BLAME,
                        Backlog.class,
                        "if (attempts < options.attempts())",
                        "if (Math.max(1, attempts) < options.attempts())"),
                new Mutant(
                        "count time without a log against the lease",
                        OUTAGE,
                        ConsumerRules.class,
                        "silence.noteRead(endsPart);",
                        "for (long ms = sent.startedMs(); ms <= world.nowMs(); ms += endsPart ? stored.leaseMs() / 6 : NEVER / 2) { silence.noteRead(endsPart); }"),
                new Mutant(
                        "wait a whole lease for an idle owner",
                        PROMPT,
                        OwnerSilence.class,
                        "isFoundStale || wasIdle;",
                        "isFoundStale;"),
                new Mutant(
                        "wait a whole lease after the start",
                        PROMPT,
                        OwnerSilence.class,
                        "isFoundStale || wasIdle;",
                        "wasIdle;"),
                new Mutant(
                        "store no position while idle",
                        IDLE,
                        ConsumerRules.class,
                        "alarm.isDue(storedSeenMs + REFRESH_MS)",
                        "storedSeenMs == LONG_AGO"),
                new Mutant(
                        "leave a kept position behind the trim",
                        NO_FALSE_LOSS,
                        ConsumerRules.class,
                        "backlog.position() >= expected.offset()",
                        "false"),
                new Mutant(
                        "begin an entry beside the one before in its stream",
                        ConsumerInvariants.STREAM_ORDER,
                        Lanes.class,
                        "} else if (!running.containsKey(stream)) {",
                        "} else {"),
                new Mutant(
                        "repeat a failed entry behind its stream",
                        ConsumerInvariants.STREAM_ORDER,
                        Lanes.class,
                        "lane.addFirst(attempt)",
                        "lane.addLast(attempt)"),
                new Mutant(
                        "begin beside a call from before a rewind",
                        ConsumerInvariants.STREAM_ORDER,
                        HandlerCalls.class,
                        "&& !areStale",
                        ""),
                new Mutant(
                        "open any number of stages",
                        ConsumerInvariants.WINDOW,
                        ParallelWindow.class,
                        "(outage.isOn() ? 1 : parallel)",
                        "(outage.isOn() ? 1 : 1_000)"),
                new Mutant(
                        "run ahead without a limit",
                        ConsumerInvariants.WINDOW,
                        Window.class,
                        "&& open.size() < maxOpen",
                        ""),
                new Mutant(
                        "let all streams wait for a failed entry",
                        ConsumerInvariants.OWN_STREAM,
                        ParallelWindow.class,
                        "while (next == null && canOpen(room))",
                        "while (next == null && lanes.nextDueMs(nowMs) < nowMs && canOpen(room))"),
                new Mutant(
                        "count an outage as an attempt",
                        ConsumerInvariants.UNCOUNTED,
                        Backlog.class,
                        "before.failures(), Math.max(nowMs + askedMs,",
                        "before.failures() + 1, Math.max(nowMs + askedMs,"),
                new Mutant(
                        "blame an entry for the end of an owner that waits",
                        ConsumerInvariants.UNCOUNTED,
                        ConsumerRules.class,
                        "&& stored.remarks().waiting().isEmpty();",
                        ";"),
                new Mutant(
                        "keep an outage out of the position",
                        ConsumerInvariants.EXPLAINED,
                        ConsumerRules.class,
                        "new Remarks(backlog.outage(),",
                        "new Remarks(\"\","),
                new Mutant(
                        "never look for the entry that ends parallel owners",
                        ConsumerInvariants.PROGRESS,
                        ConsumerRules.class,
                        "stored.remarks().takeOvers() > 1",
                        "false"),
                new Mutant(
                        "store little work each second",
                        ConsumerInvariants.THRIFTY,
                        ConsumerRules.class,
                        "unsentWorkMs >= MUCH_WORK_MS",
                        "unsentWorkMs >= 0"),
                new Mutant(
                        "delay a position without a longer lease",
                        ConsumerInvariants.THRIFTY,
                        ConsumerRules.class,
                        "options.leaseMs() + graceMs",
                        "options.leaseMs()"),
                new Mutant(
                        "let much work wait for the period",
                        ConsumerInvariants.SAVED,
                        ConsumerRules.class,
                        "unsentWorkMs >= MUCH_WORK_MS",
                        "unsentWorkMs < 0"),
                new Mutant(
                        "renew without work",
                        IDLE,
                        ConsumerRules.class,
                        "backlog.hasUnacknowledged() && alarm.isDue(leaseStartMs",
                        "alarm.isDue(leaseStartMs"));
    }

    @Test
    void shouldKeepItsInvariants() {
        Long only = Long.getLong("seed");
        long first = Long.getLong("seeds.first", 0);
        LongStream seeds = only == null
                ? LongStream.range(first, first + Integer.getInteger("seeds", SEEDS))
                : LongStream.of(only);

        seeds.forEach(
                seed -> assertThatNoException().as("seed %d", seed).isThrownBy(() -> ConsumerSimulation.run(seed)));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatch(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(ConsumerSimulation.class, SEEDS, classes);
    }
}
