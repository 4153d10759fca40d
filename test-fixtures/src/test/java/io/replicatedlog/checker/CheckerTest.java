package io.replicatedlog.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker finds each violation of a guarantee, and reports no others. */
class CheckerTest {

    private static final int MAJORITY = 2;
    private static final Predicate<String> ACCOUNT = message -> message.startsWith("account");

    private final History history = new History();

    @Test
    void shouldAcceptAHistoryWithoutViolations() {
        acknowledged("a", 3, 0);
        history.append(1, "unknown", 2).unknown();
        history.append(1, "refused", 2).refused();
        history.append(1, "late", 3).stored(2, 1);
        shows("primary", "a", "unknown", "late");
        shows("secondary", "a");
        shows("secondary", "a", "unknown", "late");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldAllowTheLossOfEntriesThatNoMajorityHeld() {
        acknowledged("a", 2, 0);
        history.append(1, "unknown", 2).unknown();
        history.append(2, "no answer", 2);
        acknowledged("on one node", 1, 1);
        shows("secondary", "a", "unknown");
        shows("secondary", "a");
        shows("primary", "a");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldFindTheLossOfAnAcknowledgedEntry() {
        acknowledged("a", 2, 0);
        shows("primary");

        assertThat(violations())
                .singleElement()
                .asString()
                .startsWith("an acknowledged entry is lost: ")
                .contains("a");
    }

    @Test
    void shouldFindTheLossOfAnEntryThatAMajorityHeldAtTheTimeOut() {
        history.append(1, "late, of two", 3).stored(0, 2);
        history.append(1, "late, of one", 3).stored(1, 1);
        shows("primary");

        assertThat(violations()).singleElement().asString().contains("late, of two");
    }

    @Test
    void shouldFindAnAppendThatIsIncompleteOrInAnotherOrder() {
        history.together(List.of("not", "there"));
        history.together(List.of("a", "b"));
        for (String message : List.of("not", "there", "a", "b", "c")) {
            history.append(1, message, 1);
        }
        shows("primary", "c", "a", "b");
        assertThat(violations()).isEmpty();

        for (List<String> broken : List.of(List.of("c", "a"), List.of("b", "a", "c"), List.of("a", "c", "b"))) {
            history.shows("primary", broken);
            assertThat(violations()).as("%s", broken).singleElement().asString().startsWith("an incomplete append");
        }
    }

    @Test
    void shouldFindTheTemporaryRemovalOfAnAcknowledgedEntry() {
        acknowledged("a", 2, 0);
        shows("secondary", "a");
        shows("secondary");
        shows("secondary", "a");

        assertThat(violations()).singleElement().asString().startsWith("an acknowledged entry was removed");
    }

    @Test
    void shouldAllowANodeWithoutItsStorageToShowFewerEntries() {
        acknowledged("a", 2, 0);
        shows("secondary", "a");
        history.storageLost("secondary");
        shows("secondary");
        shows("secondary", "a");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldFindARefusedMessageOnAnyNode() {
        history.append(1, "refused", 1).refused();
        shows("secondary", "refused");
        shows("secondary");

        assertThat(violations()).singleElement().asString().startsWith("a refused message");
    }

    @Test
    void shouldFindAWrongOffset() {
        acknowledged("a", 2, 1);
        acknowledged("b", 2, 0);
        history.append(1, "late", 3).stored(5, 1);
        shows("primary", "a", "b", "late");

        assertThat(violations())
                .filteredOn(violation -> violation.startsWith("a wrong offset in an answer"))
                .hasSize(3);
    }

    @Test
    void shouldAllowARepeatedAppendToMove() {
        History.Call call = history.append(1, "repeated", 2);
        call.repeated();
        shows("secondary", "repeated");
        acknowledged("a", 2, 0);
        call.acknowledged(1);
        shows("secondary", "a", "repeated");
        shows("primary", "a", "repeated");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldFindAWrongFinalOffsetOfARepeatedAppend() {
        History.Call call = history.append(1, "repeated", 2);
        call.repeated();
        call.acknowledged(1);
        shows("primary", "repeated");

        assertThat(violations()).singleElement().asString().startsWith("a wrong offset in an answer");
    }

    @Test
    void shouldFindADuplicateMessage() {
        history.append(1, "unknown", 2).unknown();
        shows("primary", "unknown", "unknown");

        assertThat(violations()).singleElement().asString().startsWith("a duplicate message");
    }

    @Test
    void shouldFindAnUnknownMessage() {
        shows("primary", "who?");

        assertThat(violations()).singleElement().asString().startsWith("an unknown message");
    }

    @Test
    void shouldFindLogsThatDiffer() {
        acknowledged("a", 1, 0);
        history.append(1, "b", 1).unknown();
        shows("primary", "a", "b");
        shows("secondary", "a");

        assertThat(violations()).singleElement().asString().startsWith("logs differ");
    }

    @Test
    void shouldFindAWrongOrderOfOneClientsAppends() {
        history.append(1, "first", 2).unknown();
        history.append(1, "second", 2).unknown();
        shows("primary", "second", "first");

        assertThat(violations()).singleElement().asString().startsWith("a wrong order");
    }

    @Test
    void shouldAllowAnyOrderOfConcurrentAppends() {
        History.Call first = history.append(1, "first", 2);
        acknowledged("second", 2, 0);
        first.acknowledged(1);
        shows("primary", "second", "first");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldAllowAnAppendThatArrivesAfterItsClientGaveUp() {
        history.append(1, "late", 2);
        acknowledged("early", 2, 0);
        shows("primary", "early", "late");

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldAcceptAConflictWithAnEntryOfItsOwnTime() {
        long start = history.now();
        History.Call other = history.append(1, "account 1", 2);
        history.conflict(start, ACCOUNT, 0, 1);
        other.acknowledged(0);
        acknowledged("account 2", 2, 1);
        shows("primary", "account 1", "account 2");

        assertThat(violations()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3, 1, a conflict although the condition held",
        "0, 1, an outdated conflict",
        "0, 2, a conflict with an entry that is lost",
        "0, 4, a conflict with an entry that is lost",
        "0, 5, a conflict with an entry that is lost"
    })
    void shouldFindAFalseConflict(long expected, long next, String violation) {
        acknowledged("account 1", 2, 0);
        acknowledged("other", 2, 1);
        acknowledged("account 2", 2, 2);
        history.conflict(history.now(), ACCOUNT, expected, next);
        acknowledged("account 3", 2, 3);
        shows("primary", "account 1", "other", "account 2", "account 3");

        assertThat(violations()).first().asString().startsWith(violation);
    }

    @Test
    void shouldFindTheFinalRefusalOfARepeatedAppendThatIsStored() {
        History.Call call = history.append(1, "withdrawal", 2);
        call.repeated();
        call.refused();
        shows("former primary", "withdrawal");
        shows("former primary");
        assertThat(violations()).isEmpty();

        shows("former primary", "withdrawal");
        assertThat(violations()).singleElement().asString().startsWith("a refused message");
    }

    private void acknowledged(String message, int w, long offset) {
        history.append(0, message, w).acknowledged(offset);
    }

    private void shows(String node, String... log) {
        history.shows(node, Arrays.asList(log));
    }

    private List<String> violations() {
        return Checker.violations(history, MAJORITY, MAJORITY);
    }
}
