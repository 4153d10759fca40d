package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ErasedCopiesSimulation.COPIES;
import static io.replicatedlog.client.consumer.InboxInvariants.CONFLICT;
import static io.replicatedlog.client.consumer.InboxInvariants.EFFECT;
import static io.replicatedlog.client.consumer.InboxInvariants.NEEDED;
import static io.replicatedlog.client.consumer.InboxInvariants.ONCE;
import static io.replicatedlog.client.consumer.InboxInvariants.ORDER;
import static io.replicatedlog.client.consumer.InboxInvariants.SETTLES;
import static io.replicatedlog.client.consumer.InboxInvariants.SKIPPED;
import static io.replicatedlog.client.consumer.InboxInvariants.STOPS;

import io.replicatedlog.Seeds;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the {@link InboxSimulation}. {@code -Dseed=N} repeats one run, and {@code -Dseeds=N} sets their number. */
class InboxSimulationTest {

    /** The search for a mutant ends at the first seed that catches it. */
    private static final int MUTANT_SEEDS = Integer.getInteger("seeds", 1_000);

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant(
                        "claim a database that is behind",
                        EFFECT,
                        CheckpointRules.class,
                        "|| history.isBehind(position) ||",
                        "||"),
                new Mutant(
                        "continue in place after a lost claim",
                        ORDER,
                        CheckpointRules.class,
                        "|| current.hasClaimed()",
                        ""),
                new Mutant(
                        "trust the database while idle",
                        EFFECT,
                        CheckpointRules.class,
                        "current.claim().verify();",
                        ""),
                new Mutant(
                        "leave every comparison to the owner",
                        EFFECT,
                        CheckpointRules.class,
                        "(!seen.equals(before) || seen.equals(compared) || conflict.silencesStandby())",
                        "before != null"),
                new Mutant(
                        "store only the first checkpoint",
                        NEEDED,
                        CheckpointRules.class,
                        "due == settled ||",
                        "current != null ||"),
                new Mutant(
                        "keep a claim through a rewind",
                        SETTLES,
                        CheckpointRules.class,
                        "&& term.generation == generation",
                        ""),
                new Mutant("mark no position", EFFECT, Term.class, "PositionHistory.marked(json, expected)", "json"),
                new Mutant(
                        "deliver the skipped ranges",
                        SKIPPED,
                        Term.class,
                        "first.skipped().contains(entry.offset())",
                        "false"),
                new Mutant(
                        "ignore lost events without an id",
                        STOPS,
                        CheckpointRules.class,
                        "requireKnownEntries(history, claim);",
                        ""),
                new Mutant(
                        "name the last lost event",
                        STOPS,
                        CheckpointRules.class,
                        "long keptBelow = 0;",
                        "long keptBelow = firstLost;"),
                new Mutant(
                        "trust the offsets of another history",
                        STOPS,
                        PositionHistory.class,
                        "&& lacks(assignment.positionStream(), checkpoint.get().anchor())",
                        "&& false"),
                new Mutant(
                        "count the work from before the inbox",
                        NEEDED,
                        PositionHistory.class,
                        "continues(position) && mark >= cursor",
                        "continues(position)"),
                new Mutant(
                        "count skipped ranges as handled",
                        SKIPPED,
                        PositionHistory.class,
                        "leftOut.addAll(skipped);",
                        ""),
                new Mutant(
                        "count dead letters as handled",
                        SKIPPED,
                        PositionHistory.class,
                        "deadLetters(cursor, offset, record -> true)",
                        "LongStream.empty()"),
                new Mutant(
                        "forget the work of a retry",
                        EFFECT,
                        PositionHistory.class,
                        "before::wants",
                        "record -> false"));
    }

    static Stream<Mutant> rareMutants() {
        return Stream.of(
                new Mutant(
                        "keep a claim through a takeover",
                        NEEDED,
                        CheckpointRules.class,
                        "isOwner && term != null",
                        "term != null"),
                new Mutant(
                        "compare an old checkpoint with newer positions",
                        NEEDED,
                        CheckpointRules.class,
                        "!isOwn && !last.contains(newest)",
                        "false"),
                new Mutant("skip a retried entry", EFFECT, Term.class, "entry.generation() >= 0 &&", ""),
                new Mutant(
                        "replace the checkpoint before the search for lost events",
                        STOPS,
                        CheckpointRules.class,
                        "stored.orElseGet(first::toJson)",
                        "first.toJson()"),
                new Mutant(
                        "take the events of a successor for lost ones",
                        STOPS,
                        CheckpointRules.class,
                        "claim.verify();",
                        ""),
                new Mutant(
                        "forget a rewind when the log is restored",
                        EFFECT,
                        PositionHistory.class,
                        "OffsetRanges.between(checkpoint.orElseThrow().stored().next(), position.next())",
                        "new OffsetRanges()"),
                new Mutant(
                        "forget the dead letters of a lost catch-up",
                        EFFECT,
                        PositionHistory.class,
                        "entries.below(position.next())",
                        "entries.below(0)"),
                new Mutant(
                        "keep the skipped ranges after a rewind",
                        EFFECT,
                        CatchUp.class,
                        "&& own.longValue() == generation",
                        ""),
                new Mutant(
                        "overlook a retried entry ahead of the position",
                        EFFECT,
                        PositionHistory.class,
                        "|| missing.intersects(leftOutAfter(position))",
                        ""),
                new Mutant(
                        "leave a retried entry set aside",
                        EFFECT,
                        PositionHistory.class,
                        "aside.removeIf(missing::contains);",
                        ""),
                new Mutant("ignore trimmed positions", EFFECT, PositionHistory.class, "cursor < gapEnd &&", "false &&"),
                new Mutant(
                        "undo a rewind that follows trimmed positions",
                        SKIPPED,
                        PositionHistory.class,
                        "isCopy ? gapEnd : position.next()",
                        "position.next()"),
                new Mutant(
                        "go back again for a reported loss",
                        SETTLES,
                        PositionHistory.class,
                        "missing.removeAll(passedBy(position));",
                        ""),
                new Mutant(
                        "search for lost events before the predecessor is fenced",
                        STOPS,
                        CheckpointRules.class,
                        "store.claim(stored, stored.orElseGet(first::toJson)).ifPresent(claim -> { requireKnownEntries(history, claim);",
                        "Optional.of(store).filter(any -> store.lastWithoutId(Long.MAX_VALUE).filter(history::hasLost).isEmpty()).flatMap(any -> store.claim(stored, first.toJson())).ifPresent(claim -> {"),
                new Mutant("act for a term that has ended", NEEDED, CheckpointRules.class, "&& term == current", ""),
                new Mutant(
                        "lose the retry of a trimmed record in silence",
                        EFFECT,
                        PositionHistory.class,
                        "handled.add(before.from(), before.from() + 1);",
                        ""),
                new Mutant(
                        "take a claim for the checkpoint of a trimmed position",
                        EFFECT,
                        PositionHistory.class,
                        "markIn(ClientJson.object(own.position())) == mark",
                        "true"),
                new Mutant(
                        "report a loss for a trimmed position with a checkpoint",
                        NEEDED,
                        PositionHistory.class,
                        "markIn(ClientJson.object(own.position())) == mark",
                        "false"));
    }

    @Test
    void shouldKeepItsInvariantsInRareHistories() {
        LongStream.range(0, CheckpointScenarios.PAUSES).forEach(CheckpointScenarios::run);
    }

    @ParameterizedTest
    @MethodSource("rareMutants")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatchInARareHistory(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(CheckpointScenarios.class, CheckpointScenarios.PAUSES, classes);
    }

    @Test
    void shouldKeepItsInvariants() {
        Seeds.each(150, random -> InboxSimulation.run(random.nextLong()));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatch(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(InboxSimulation.class, MUTANT_SEEDS, classes);
    }

    static Stream<Mutant> mutantsOfTwoDatabases() {
        return Stream.of(
                new Mutant(
                        "follow the catch-up of another database",
                        ONCE,
                        PositionHistory.class,
                        "skippedFrom(position.next(), until);",
                        "published;"),
                new Mutant(
                        "take a reply for a forward rewind",
                        EFFECT,
                        PositionHistory.class,
                        "missing.addAll(passed);",
                        ""),
                new Mutant(
                        "reply to no catch-up",
                        CONFLICT,
                        CheckpointRules.class,
                        "noteConflict(history.needlessCatchUp())",
                        "false"),
                new Mutant("ask again at once", SETTLES, CheckpointRules.class, "|| conflict.silencesStandby()", ""),
                new Mutant(
                        "trust a claim that no successor has revoked",
                        CONFLICT,
                        CheckpointRules.class,
                        "current.holdsClaim() && isOwner",
                        "current.holdsClaim()"));
    }

    @Test
    void shouldKeepTwoDatabasesApart() {
        Seeds.each(60, random -> TwoDatabasesSimulation.run(random.nextLong()));
    }

    @ParameterizedTest
    @MethodSource("mutantsOfTwoDatabases")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatchWithTwoDatabases(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(TwoDatabasesSimulation.class, MUTANT_SEEDS, classes);
    }

    static Stream<Mutant> mutantsOfErasures() {
        return Stream.of(
                new Mutant(
                        "judge a copy by its offset alone",
                        COPIES,
                        ErasedEntries.class,
                        "|| timestamp < belowTime",
                        ""),
                new Mutant("delete the copy of a resent event", COPIES, ErasureSearch.class, "kept.add(copy);", ""),
                new Mutant(
                        "erase one entry by its new offset",
                        COPIES,
                        ErasureSearch.class,
                        "copiesOf(List.of(entry)).get(0)",
                        "EntryMark.of(entry)"));
    }

    @Test
    void shouldEraseTheCopiesThatTheLogErases() {
        Seeds.each(300, random -> ErasedCopiesSimulation.run(random.nextLong()));
    }

    @ParameterizedTest
    @MethodSource("mutantsOfErasures")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatchWithErasures(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(ErasedCopiesSimulation.class, MUTANT_SEEDS, classes);
    }
}
