package io.replicatedlog.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.log.FailedCopy;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.time.RacingClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log has orders at the offsets 0 to 5, another entry at 6, and the records of the orders 0 to 2 at 7 to 9. */
class PositionChangesTest {

    private static final ConsumerName NAME = new ConsumerName("c");

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final ManualTime clock = new ManualTime();
    private final HandlerErrors errors = new HandlerErrors(sample.log, clock);

    @BeforeEach
    void fill() {
        LongStream.range(0, 6).forEach(i -> sample.append("order-" + i, "message " + i));
        sample.append("other", "message");
        LongStream.range(0, 3).forEach(this::fail);
    }

    /** The members are those beside {@code "streams":"order-*"}, without quotes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            next:3,failed:3                          | set-aside 3 | next:4,failed:4
            next:3,failed:3                          | set-aside 4 | next:3,failed:4,aside:[4]
            next:3,failed:3,aside:[3]                | set-aside 4 | next:5,failed:4,aside:[3]
            next:3,owner:O,attempts:2,waiting:W      | set-aside 3 | next:4,owner:O,failed:1,serial:0
            next:3,owner:O,aware:O                   | set-aside 3 | next:3,owner:O,aware:O,aside:[3],failed:1,serial:0
            next:3,owner:O,aware:W                   | set-aside 4 | which has not set "aware"
            next:3,retried:7,retryUntil:10,owner:O   | set-aside 0 | next:3,retried:8,retryUntil:10,owner:O,failed:3,serial:0
            next:3,retried:7,retryUntil:10           | set-aside 1 | next:3,retried:7,retryUntil:10,failed:3,closed:[8]
            next:3,failed:3                          | set-aside 1 | unchanged
            next:3,retried:10                        | set-aside 1 | has passed offset 1
            next:3                                   | set-aside 6 | it reads order-*
            next:3                                   | set-aside 99 | has no entry at offset 99
            next:3,failed:3,owner:O                  | retry       | next:3,failed:3,owner:O,retried:7,retryUntil:10,serial:0
            next:3,failed:3,owner:O                  | retry 0     | next:3,failed:3,owner:O,retried:7,retryUntil:8,serial:0
            next:3,failed:3                          | retry 1     | next:3,failed:3,retried:7,retryOnly:[8]
            next:3,failed:3,retryOnly:[8]            | retry 0     | next:3,failed:3,retried:7,retryUntil:9
            next:3,failed:3,owner:O                  | retry 1     | which has not set "aware"
            next:3,failed:3                          | retry 8     | not that of its record
            next:3,failed:3,closed:[8]               | retry 1     | has no failed entry at offset 1
            next:3,failed:3,lostBelow:1              | dismiss 1   | next:3,failed:2,lostBelow:1,retried:7,closed:[8]
            next:3,failed:2,closed:[8],owner:O       | dismiss 0   | next:3,failed:1,owner:O,retried:9,serial:0
            next:3,failed:3,retried:7,retryUntil:10  | dismiss 2   | next:3,failed:2,retried:7,retryUntil:9,closed:[9]
            next:3,failed:3,lostBelow:1,closed:[8]   | dismiss     | next:3,retried:11
            next:3,aside:[4],inARow:2,closed:[8],x:1 | rewind 1    | next:1,closed:[8],x:1,generation:1
            next:3                                   | rewind 12   | Invalid offset 12
            next:3                                   | rewind 11   | next:11,generation:1
            next:3                                   | rewind 0    | next:0,generation:1
            next:3                                   | rewind -1   | Invalid offset -1
            next:3,failed:3,aside:[4]                | set-aside 4 | has passed offset 4
            next:3,failed:3,retryOnly:[7]            | set-aside 1 | unchanged
            next:3,failed:3,owner:O                  | dismiss 1   | which has not set "aware"
            next:3,failed:3,owner:O,aware:O          | dismiss 1   | next:3,failed:2,owner:O,aware:O,retried:7,closed:[8],serial:0
            next:3,failed:3,retried:7,retryUntil:8   | dismiss 2   | next:3,failed:2,retried:7,retryUntil:8,closed:[9]
            next:3,failed:3                          | before 8    | next:3,failed:2,retried:8
            next:99                                  | retry       | has no valid position
            next:99                                  | rewind 1    | A rewind with its streams
            """)
    void shouldChangeOnlyWhatTheRequestNames(String members, String request, String result) {
        sample.append(NAME.positions(), position(members));

        assertThat(outcome(request)).contains(result.startsWith("next:") ? position(result) : result);
    }

    private Change request(PositionChanges changes, String... words) {
        Set<Long> offsets = words.length == 1 ? Set.of() : Set.of(Long.parseLong(words[1]));
        return switch (words[0]) {
            case "set-aside" -> changes.setAside(Long.parseLong(words[1]), streams -> {}, errors, 1_000);
            case "retry" -> changes.retry(offsets);
            case "dismiss" -> offsets.isEmpty() ? changes.dismissAll(Long.MAX_VALUE) : changes.dismiss(offsets);
            case "before" -> changes.dismissAll(Long.parseLong(words[1]));
            default -> changes.rewind(end -> Long.parseLong(words[1]), Optional.empty());
        };
    }

    private static String position(String members) {
        return ("{streams:order-*," + members + "}").replaceAll("([A-Za-z][A-Za-z*-]*)", "\"$1\"");
    }

    @ParameterizedTest
    @CsvSource({"'offset:3', 3,", "'offset:3},{offset:5', 3,", "'offset:3', 5, 3", "'offset:5', 3, 5"})
    void shouldNameTheEntryThatFailsInsteadOfTheChosenOne(String failing, long chosen, Long instead) {
        sample.append(NAME.positions(), position("next:3,failing:[{" + failing + "}]"));

        Change change = decide(changes -> changes.setAside(chosen, streams -> {}, errors, 1000));

        assertThat(change.failingInsteadOf(chosen)).isEqualTo(Optional.ofNullable(instead));
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "120, false"})
    void shouldWriteARecordThatAnErasureFinds(int maxBytes, boolean hasCopy) {
        sample.append(NAME.positions(), position("next:3,failing:[{offset:3,attempts:7}]"));
        errors.report(NAME, Map.of(3L, "no account"));

        String record = decide(changes -> changes.setAside(3, streams -> {}, errors, maxBytes))
                .record()
                .orElseThrow();

        assertThat(record).contains("\"attempts\":7", "its last error: no account");
        assertThat(record.contains("\"message\":\"message 3\"")).isEqualTo(hasCopy);
        long offset = sample.append(NAME.failed(), record);
        assertThat(FailedCopy.allOf(sample.log.entry(offset).orElseThrow()))
                .containsExactly(new FailedCopy(offset, 3, "order-3"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void shouldTellTrimmedRecordsFromErasedOnes(boolean isTrimmed, boolean isLoss) {
        sample.append(NAME.positions(), position("next:10,failed:3,retried:7"));
        if (isTrimmed) {
            sample.stored.trim(8);
        } else {
            sample.erase(7);
        }

        Change retry = decide(changes -> changes.retry(Set.of()));

        assertThat(retry.entries()).isEqualTo(2);
        assertThat(retry.hasLoss()).isEqualTo(isLoss);
    }

    @Test
    void shouldReplaceTheHoldOfAnOlderCommand() {
        long position = sample.append(NAME.positions(), position("next:3,failed:3"));
        long hold = sample.append(NAME.positions(), "{\"hold\":" + position + "}");

        Change retry = decide(changes -> changes.retry(Set.of()));

        assertThat(retry.after().next()).isEqualTo(3);
        assertThat(retry.expected()).isEqualTo(hold + 1);
    }

    @Test
    void shouldRefuseAListBeyondItsLimit() {
        LongStream.range(0, PositionChanges.MAX_LISTED + 1).forEach(i -> fail(3));
        sample.append(NAME.positions(), position("next:4"));

        assertThatThrownBy(() -> decide(changes -> changes.dismiss(Set.of(3L))))
                .hasMessageContaining("Retry or dismiss the entry at offset 0 first");
    }

    @ParameterizedTest
    @CsvSource({"499, retryOnly", "500, which is the limit"})
    void shouldCountBothListsTowardsTheLimit(int closed, String result) {
        String records = LongStream.range(0, closed)
                .mapToObj(i -> Long.toString(sample.append(NAME.failed(), "{}")))
                .collect(Collectors.joining(",", "[", "]"));
        sample.append(NAME.positions(), position("next:4,closed:" + records));

        assertThat(outcome("retry 1")).contains(result);
    }

    @Test
    void shouldStartAGenerationIfARestoreReplacesALivePosition() {
        long stored = sample.append(NAME.positions(), position("next:3,generation:2"));
        sample.append(NAME.positions(), position("next:4,generation:2"));

        assertThat(decide(changes -> changes.restore(stored)).after().generation())
                .isEqualTo(3);
    }

    @Test
    void shouldUndoADeletionWithAllButTheOwner() {
        String kept = "next:3,generation:2,failed:2,retried:7,closed:[8],retryOnly:[9],aside:[4],lostBelow:1";
        long stored = sample.append(NAME.positions(), position(kept + ",owner:O,aware:O,leaseMs:9,serial:4"));
        sample.append(NAME.positions(), decide(PositionChanges::delete).message());

        assertThat(decide(changes -> changes.restore(stored)).message()).isEqualTo(position(kept));
    }

    @Test
    void shouldUndoADeletionAfterAnInstanceHasBegunAnew() {
        long stored = sample.append(NAME.positions(), position("next:3,failed:3"));
        sample.append(NAME.positions(), decide(PositionChanges::delete).message());
        fail(3);
        sample.append(NAME.positions(), position("next:4,generation:1,failed:1,retried:11,owner:N"));

        assertThat(decide(changes -> changes.restore(stored)).message())
                .isEqualTo(position("next:3,failed:4,owner:N,generation:2,serial:0"));
    }

    @Test
    void shouldRestoreOnlyAPositionOfThisConsumer() {
        long foreign = sample.append("consumer:other", position("next:3"));
        long deletion = sample.append(NAME.positions(), "{\"deleted\":true}");

        for (long offset : List.of(0L, foreign, deletion, 99L)) {
            assertThatThrownBy(() -> decide(changes -> changes.restore(offset)))
                    .hasMessageContaining("has no valid position stored at offset " + offset);
        }
    }

    /** The log starts at offset 2. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            next:0,retried:10 | rewind 1    | Invalid offset 1
            next:0,retried:10 | rewind 2    | "next":2
            next:0,retried:10 | dismiss     | "next":2
            next:0,retried:10 | set-aside 1 | that offset is trimmed
            next:0,retried:10 | set-aside 2 | "aside":[2]
            next:2,retried:10 | set-aside 2 | "next":3
            """)
    void shouldPassTrimmedEntriesOnlyOnRequest(String members, String request, String result) {
        sample.append(NAME.positions(), position(members));
        sample.stored.trim(2);

        assertThat(outcome(request)).contains(result);
    }

    @ParameterizedTest
    @CsvSource({
        "3, erasures:1, because that is erased",
        "10, erasures:true, never sets an erasure aside",
        "10, erasures:1, has no entry at offset 10",
        "4, erasures:true, '\"failed\":1'"
    })
    void shouldSetNeitherAnErasedEntryNorAnErasureAside(long offset, String member, String result) {
        sample.erase(3);
        sample.append(NAME.positions(), position("next:3," + member).replace("\"true\"", "true"));

        assertThat(outcome("set-aside " + offset)).contains(result);
    }

    @ParameterizedTest
    @CsvSource({"-1, '[4,'", "0, which is the limit"})
    void shouldLimitTheEntriesThatAreSetAsideAhead(int beyond, String result) {
        String aside = LongStream.range(0, PositionChanges.MAX_LISTED + beyond)
                .mapToObj(i -> Long.toString(sample.append("order-0", "later")))
                .collect(Collectors.joining(",", "[", "]"));
        sample.append(NAME.positions(), position("next:3,aside:" + aside));

        assertThat(outcome("set-aside 4")).contains(result);
    }

    /** The search for unread entries runs out of time before it finds the one at offset 3. */
    @Test
    void shouldPassNoEntryThatASearchHasNotReached() {
        sample.append(NAME.positions(), position("next:3"));

        Change change = request(new PositionChanges(sample.log, NAME, new RacingClock()), "set-aside", "4");

        assertThat(change.message()).isEqualTo(position("next:3,aside:[4],failed:1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "set-aside 3", "rewind 1"})
    void shouldChangeNoErasedPosition(String request) {
        sample.append(NAME.positions(), position("next:2"));
        sample.erase(sample.append(NAME.positions(), position("next:3")));

        assertThat(outcome(request)).contains("it was erased");
    }

    /** A generation that an instance has already seen would not tell it of the rewind. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                                        | 0 | 0
                                                        | 1 | 10
            {"streams":"s","next":0,"generation":4}     | 0 | 5
            {"deleted":true,"generation":4}             | 0 | 4
            {"streams":"s","next":99,"generation":4}    | 0 | 11
            """)
    void shouldRewindToANewGeneration(String newest, long start, long generation) {
        Optional.ofNullable(newest).ifPresent(message -> sample.append(NAME.positions(), message));
        sample.stored.trim(start);

        assertThat(decide(changes -> changes.rewind(end -> 2, Optional.of("s")))
                        .after()
                        .generation())
                .isEqualTo(generation);
    }

    @ParameterizedTest
    @CsvSource({"'', 3", "'next:4,generation:2', 3", "'next:4,generation:6', 7"})
    void shouldKeepTheGenerationOnlyIfARestoreUndoesTheDeletionOfItsPosition(String later, long generation) {
        long stored = sample.append(NAME.positions(), position("next:3,generation:2"));
        if (!later.isEmpty()) {
            sample.append(NAME.positions(), position(later));
            sample.append(NAME.positions(), decide(PositionChanges::delete).message());
        }

        assertThat(decide(changes -> changes.restore(stored)).after().generation())
                .isEqualTo(generation);
    }

    @Test
    void shouldChangeTheNewestPositionBeforeSeveralHolds() {
        long first = sample.append(NAME.positions(), position("next:3"));
        sample.append(NAME.positions(), position("next:4"));
        sample.append(NAME.positions(), "{\"hold\":" + first + "}");
        sample.append(NAME.positions(), "{\"hold\":" + first + "}");

        assertThat(decide(changes -> changes.retry(Set.of())).after().next()).isEqualTo(4);
    }

    private String outcome(String request) {
        try {
            Change change = decide(changes -> request(changes, request.split(" ")));
            return change.position().isEmpty() ? "unchanged" : change.message();
        } catch (RequestRefusedException e) {
            return e.getMessage();
        }
    }

    private Change decide(Function<PositionChanges, Change> request) {
        return request.apply(new PositionChanges(sample.log, NAME, clock));
    }

    private void fail(long offset) {
        sample.append(NAME.failed(), "{\"stream\":\"order-" + offset + "\",\"offset\":" + offset + "}");
    }
}
