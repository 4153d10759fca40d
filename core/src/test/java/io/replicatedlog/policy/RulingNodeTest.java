package io.replicatedlog.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.policy.RuleRequests.Outcome;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.GroupCommit;
import io.replicatedlog.retention.TooYoungException;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node whose changes wait for a minute, in virtual time. */
class RulingNodeTest extends LoneNode {

    private static final String WAIT = "replicatedlog.rules-wait";
    private static final long WAIT_MS = 60_000;

    /** Covers the periods of the node's tasks. */
    private static final long LATE_MS = 12_000;

    private SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    @BeforeEach
    void shortenTheWait() {
        settings.put(WAIT, "60s");
    }

    private Log log() {
        return node.storage().log();
    }

    private List<String> rules() {
        return node.rules().committed().listed().stream()
                .map(one -> one.rule().toString())
                .toList();
    }

    private List<Long> waiting() {
        return node.rules().committed().book().waiting().stream()
                .map(Logged::offset)
                .toList();
    }

    /** Starts with only these settings of rules, such as {@code keep=1d;protect=a}. */
    private void startWith(String given) {
        settings.keySet().removeIf(name -> name.matches(".*\\.(keep|protect|expire|retention.*)"));
        items(given)
                .forEach(setting -> settings.put("replicatedlog." + setting.split("=")[0], setting.split("=", 2)[1]));
        start();
    }

    private static Stream<String> items(String text) {
        return Stream.ofNullable(text).flatMap(all -> Stream.of(all.split(";"))).map(String::strip);
    }

    private void put(String changes) {
        items(changes).forEach(change -> {
            if (rule("add " + change).outcome() == Outcome.WAITING) {
                time.advance(WAIT_MS + LATE_MS);
            }
        });
    }

    private void trim(long before) {
        finish(node.trims().carryOut(node.trims().check(before), "eve"));
    }

    @Test
    void shouldAppendNothingToALogWithoutRules() {
        start();
        append("a", "one");
        trim(1);
        time.advance(WAIT_MS);

        assertThat(log().end()).isEqualTo(1);
    }

    @Test
    void shouldRecordAChangeWithItsAuthorAndReasonAndNeverEraseIt() {
        start();
        assertThat(rule("add hold acme:*").offset()).hasValue(0);
        append("log:other", "one");

        erase("log:*");

        assertThat(entries(node.streams().named(StreamName.RULES)))
                .singleElement()
                .returns("{\"add\":[\"hold acme:*\"],\"reason\":\"case 4711\"}", Entry::message)
                .returns("ada", Entry::writer);
        assertThat(node.streams().named(StreamName.RULES).lacksErased(0)).isFalse();
        assertRefused(Reason.CANNOT_ERASE, () -> node.erasures().ofEntry(0, false, any -> {}));
        assertRefused(Reason.NOTHING_TO_ERASE, () -> erase(StreamName.RULES));
    }

    @Test
    void shouldTakeNoMessageOfAClientForARule() {
        start();
        append(StreamName.RULES, "{\"add\":[\"retention 1s\"]}");
        start();

        assertThat(rules()).isEmpty();
    }

    @Test
    void shouldNeitherCountAChangeAsAnErasureNorDelayTheNextOne() {
        start();
        append("a", "secret");
        rule("add hold b");
        node.rules().committed();
        assertThat(node.erasing().pending()).isZero();
        time.advance(2_000);

        erase("a");
        time.advance(2_000);

        assertThat(node.erasing().pending()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # settings        | rules                        | change                    | outcome
                              |                              | add hold a*               | APPLIED
                              |                              | add protect a*            | APPLIED
                              |                              | add keep 1d               | APPLIED
                              |                              | add revoke eve            | APPLIED
                              |                              | add expire a* 1y          | WAITING
                              |                              | add expire a* forever     | APPLIED
                              |                              | add retention 1y          | WAITING
                              | keep 1y                      | add retention-bytes 9999  | WAITING
                              | hold a*                      | add hold a*               | UNCHANGED
                              | hold a*                      | remove hold a*            | WAITING
                              | hold a*                      | add expire a* 1s          | WAITING
                              | protect a*                   | remove protect a*         | WAITING
                              | revoke eve                   | remove revoke eve         | WAITING
                              | keep 1d                      | add keep 24h              | UNCHANGED
                              | keep 1d                      | add keep 2d               | APPLIED
                              | keep 1d                      | add keep 23h              | WAITING
                              | keep 1d                      | remove keep               | WAITING
                              | retention 1d                 | add retention 2d          | APPLIED
                              | retention 1d                 | add retention 1h          | WAITING
                              | retention 1d                 | remove retention          | APPLIED
                              | retention 1d                 | add keep 1y               | APPLIED
                              | expire a* 1d                 | add expire ab* 1y         | APPLIED
                              | expire a* 1d                 | add expire ab* 1h         | WAITING
                              | expire ab* 1d                | add expire a* 1y          | WAITING
                              | expire a* 1d                 | remove expire a*          | APPLIED
                              | expire a* 1d; expire ab* 1y  | remove expire ab* 1y      | WAITING
                              | expire a* 1d; protect ab*    | add expire ab* 1y         | WAITING
            expire=a*=90d     |                              | add expire a* 1y          | APPLIED
            expire=a*=90d     |                              | add expire ab* 1y         | APPLIED
            expire=a*=90d     | expire a* 1y                 | remove expire a*          | WAITING
            retention=30d     |                              | add retention 30d         | UNCHANGED
            """)
    void shouldLetOnlyAChangeWaitThatDeletesMore(String given, String rules, String change, Outcome outcome) {
        startWith(given);
        put(rules);
        List<String> before = rules();

        assertThat(node.ruleRequests().preview(wanted(change)).outcome()).isEqualTo(outcome);
        assertThat(rules()).isEqualTo(before);
        assertThat(rule(change).outcome()).isEqualTo(outcome);

        time.advance(WAIT_MS - 1_000);
        assertThat(rules().equals(before)).isEqualTo(outcome != Outcome.APPLIED);
        time.advance(LATE_MS);
        assertThat(rules().equals(before)).isEqualTo(outcome == Outcome.UNCHANGED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # settings     | rules                         | change                        | cause
            protect=a*     |                               | remove protect a*             | No token can lift replicatedlog.protect=a*
            keep=1d        |                               | remove keep                   | No token can lift replicatedlog.keep=1d
            keep=1d        |                               | add keep 1h                   | contradicts replicatedlog.keep=1d
            expire=a*=1d   |                               | add expire ab 1h              | contradicts replicatedlog.expire=a*=1d
            retention=1d   |                               | add retention 1h              | contradicts replicatedlog.retention=1d
            protect=a*     |                               | add expire a* 1y              | contradicts replicatedlog.protect=a*
            keep=1d        |                               | add expire log:trims 1y       | contradicts replicatedlog.protect=log:trims
                           | keep 1d                       | add retention 1h              | contradicts the rule keep 1d
                           | keep forever                  | add retention-bytes 9999      | contradicts the rule keep forever
                           | protect a                     | add retention 1y              | needs the rule keep
            retention=1d   |                               | add protect a                 | needs the rule keep
            retention=1d   | keep 1d; protect a            | remove keep                   | needs the rule keep
                           | hold a*                       | remove hold a                 | has no rule hold a
                           | keep 1d                       | remove keep 2d                | has no rule keep 2d
                           |                               | add hold a,keep 1d            | rules of one kind
                           |                               | add expire a 1d,expire a 2d   | more than one rule expire a
                           | expire a 1d                   | add expire a 1y,expire b 1y   | send them separately
            """)
    void shouldRejectAContradictionWithItsCause(String given, String rules, String change, String cause) {
        startWith(given);
        put(rules);
        long end = log().end();

        assertRefused(Reason.CANNOT_CHANGE_RULES, () -> rule(change));
        assertThatThrownBy(() -> rule(change)).hasMessageContaining(cause);
        assertThat(log().end()).isEqualTo(end);
    }

    @Test
    void shouldWaitForADayByDefaultWhateverTheClockSays() {
        settings.remove(WAIT);
        start();
        rule("add hold a");
        long offset = rule("remove hold a").offset().orElseThrow();
        time.advance(10_000);
        time.setWallClock(time.wallClockMs() + 1_000_000_000);
        node.ages().store();
        start();

        assertThat(rules()).containsExactly("hold a");
        assertThat(node.ruleUpkeep().remainingMs(offset)).isBetween(86_380_000L, 86_390_000L);
    }

    @Test
    void shouldAppendNothingForARepeatedChange() {
        start();
        long first = rule("add expire a 1d").offset().orElseThrow();

        assertThat(rule("add expire a 1d").offset()).hasValue(first);
        assertThatThrownBy(() -> rule("remove expire a")).hasMessageContaining("stop the waiting change " + first);
        assertThat(log().end()).isEqualTo(first + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepAHoldWhoseLiftIsCancelledOrWhichIsPlacedAgain(boolean isCancelled) {
        start();
        rule("add hold a");
        long lift = rule("remove hold a").offset().orElseThrow();

        assertThat(
                        isCancelled
                                ? finish(node.ruleRequests().cancel(lift, "", "bob"))
                                : rule("add hold a").cancelled())
                .containsExactly(lift);

        time.advance(2 * WAIT_MS);
        assertThat(rules()).containsExactly("hold a");
        assertRefused(Reason.CANNOT_CHANGE_RULES, () -> node.ruleRequests().cancel(lift, "", "bob"));
    }

    @Test
    void shouldApplyAWideRuleOnlyWithItsException() {
        start();
        append("mail-legal", "contract");
        append("mail-1", "hello");
        rule("add expire mail-* 10s");
        time.advance(WAIT_MS / 2);
        rule("add expire mail-legal 10y");

        time.advance(WAIT_MS - 1_000);
        assertThat(messages("mail-1")).hasSize(1);
        time.advance(LATE_MS);

        assertThat(messages("mail-1")).isEmpty();
        assertThat(messages("mail-legal")).hasSize(1);
    }

    @Test
    void shouldCancelAWideRuleWithItsException() {
        start();
        long wide = rule("add expire mail-* 10s").offset().orElseThrow();
        long other = rule("add expire cart-* 10s").offset().orElseThrow();
        long exception = rule("add expire mail-legal 10y").offset().orElseThrow();

        assertThat(finish(node.ruleRequests().cancel(exception, "", "eve"))).containsExactly(wide, exception);
        assertThat(waiting()).containsExactly(other);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetAChangeRideOnTheWaitOfAnother(boolean hasDecoy) {
        start();
        put("expire mail-legal 10y");
        rule("add expire mail-* 10s");
        if (hasDecoy) {
            rule("add expire mail-legal 1s");
        }

        assertThat(rule("remove expire mail-legal").outcome()).isEqualTo(Outcome.WAITING);
    }

    /** The entry is checked 100 s after its append. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # first settings            | later settings  | is kept | note
            retention=50s               | retention=50s   | false   |
            retention=50s               |                 | true    | retention 50s deletes nothing
            retention=1d                | retention=50s   | true    | retention 50s is a setting that the log's rule retention 1d overrides
            retention=50s               | retention=1d    | true    |
                                        | retention=50s   | false   |
            keep=1d                     | retention=50s   | true    | keep 1d stays in effect
            protect=a1                  | retention=50s   | true    | retention 50s deletes nothing while streams are protected
            expire=a*=50s               | expire=a*=50s   | false   |
            expire=a*=50s               |                 | true    | expire a* 50s deletes nothing
            expire=a*=50s,a1=1d         | expire=a*=50s   | true    | expire a1 1d deletes nothing
            expire=a*=1d                | expire=a1=50s   | true    | expire a1 50s is a setting that the log's rule expire a* 1d overrides
            protect=a1                  | expire=a*=50s   | true    | protect a1 stays in effect
            """)
    void shouldKeepTheSideThatDeletesLess(String first, String later, boolean isKept, String note) {
        startWith(first);
        append("a1", "one");
        startWith(later);

        time.advance(100_000);

        assertThat(node.streams().named("a1").page(log().start(), 9, 999).entries())
                .hasSize(isKept ? 1 : 0);
        assertThat(node.rules().committed().listed().stream()
                        .flatMap(one -> one.note().map(text -> one.rule() + " " + text).stream())
                        .collect(Collectors.joining("\n")))
                .matches(notes -> note == null ? notes.isEmpty() : notes.contains(note), "has " + note);
    }

    @Test
    void shouldLiftARecordedSettingOnlyByACommandAndAWait() {
        startWith("protect=a*");
        append("a1", "one");
        startWith(null);
        time.advance(10 * WAIT_MS);
        assertThatThrownBy(() -> erase("a1")).hasMessageContaining("the log has the rule protect a*");

        assertThat(rule("remove protect a*").outcome()).isEqualTo(Outcome.WAITING);
        time.advance(WAIT_MS + LATE_MS);

        erase("a1");
        assertThat(messages("a1")).isEmpty();
    }

    @Test
    void shouldCancelALiftOnceTheSettingIsBack() {
        startWith("protect=a*");
        startWith(null);
        rule("remove protect a*");

        startWith("protect=a*");
        time.advance(2 * WAIT_MS);
        startWith(null);

        assertThat(rules()).containsExactly("protect a*");
    }

    @Test
    void shouldShortenARecordedRetentionThatStillEndsWithItsSetting() {
        startWith("retention=1d");
        startWith("retention=50s");
        append("a", "one");
        put("retention 50s");
        assertThat(log().start()).isPositive();

        startWith(null);

        assertThat(node.rules().committed().hasRetention()).isFalse();
    }

    @Test
    void shouldLetNoRuleOfATokenPassALaterSetting() {
        start();
        put("expire a* 50s");
        startWith("protect=a*");
        append("a1", "one");

        time.advance(2 * WAIT_MS);

        assertThat(messages("a1")).hasSize(1);
    }

    @Test
    void shouldSpareTheRecordsOfTrimsOnceTheLogHasAMinimumAge() {
        startWith("expire=l*=100s");
        append("lease", "one");
        time.advance(50_000);
        put("keep 1s");
        trim(1);
        append("lease", "two");

        time.advance(300_000);

        assertThat(messages("lease")).isEmpty();
        assertThat(messages(StreamName.TRIMS)).hasSize(1);
    }

    @Test
    void shouldHoldOnlyItsOwnStreamsAndLetThemGoOnceLifted() {
        startWith("expire=t:*=20s");
        append("t:globex:1", "free");
        long held = append("t:acme:1", "held");
        rule("add hold t:acme:*");

        time.advance(WAIT_MS);
        assertThat(messages("t:globex:1")).isEmpty();
        assertThatThrownBy(() -> trim(held + 1))
                .hasMessageContaining("hold t:acme:* keeps the entries from offset " + held);
        trim(held);
        RuleRequests.Result lift = rule("remove hold t:acme:*");
        assertThat(node.erasures()
                        .previewExpiry(lift.next().streams(), List.of(StreamPattern.of("t:acme:*")), 0, 1_000)
                        .messages())
                .isEqualTo(1);

        time.advance(WAIT_MS + LATE_MS);
        assertThat(node.streams().named("t:acme:1").page(held, 9, 999).entries())
                .isEmpty();
    }

    @Test
    void shouldPreviewWhatIsDueOnceAChangeApplies() {
        start();
        append("session-1", "old");
        time.advance(30_000);
        append("session-2", "young");
        Policy expiry =
                node.ruleRequests().preview(wanted("add expire session-* 60s")).next();
        Policy retention =
                node.ruleRequests().preview(wanted("add retention 60s")).next();
        List<StreamPattern> sessions = List.of(StreamPattern.of("session-*"));

        assertThat(List.of(0, 45_000, 90_000))
                .map(laterMs -> List.of(
                        node.erasures()
                                .previewExpiry(expiry.streams(), sessions, laterMs, 1_000)
                                .messages(),
                        node.retention().preview(retention, laterMs)))
                .containsExactly(List.of(0L, 0L), List.of(1L, 1L), List.of(2L, 2L));
    }

    @Test
    void shouldRejectADeletionThatWasCheckedBeforeAHold() {
        start();
        append("a", "one");
        ErasureRequests.Checked erasure = node.erasures().ofStreams("a", Optional.empty(), false);
        TrimRequests.Checked trim = node.trims().check(1);

        node.ruleRequests().change(wanted("add hold a"), "ada");

        assertThatThrownBy(() -> erase("a")).as("before its commit").hasMessageContaining("hold a");
        assertRefused(Reason.READ_ONLY, () -> erasure.append(CAUSE));
        CompletionStage<?> trimmed = node.trims().carryOut(trim, "eve");
        time.advance(0);
        assertThat(trimmed).isCompletedExceptionally();
        assertThat(messages("a")).hasSize(1);
    }

    @Test
    void shouldKeepRulesAndWaitingChangesThroughATrimAndARestart() {
        start();
        put("hold a; revoke eve");
        long lift = rule("remove hold a").offset().orElseThrow();
        List<Policy.Listed> before = node.rules().committed().listed();

        trim(log().end());
        build();

        assertThat(node.rules().revokes("eve", "id"))
                .as("before the node has started")
                .isTrue();
        start();
        assertThat(node.rules().committed().listed()).isEqualTo(before);
        assertThat(waiting()).containsExactly(lift);
        time.advance(WAIT_MS + LATE_MS);
        assertThat(rules()).containsExactly("revoke eve");
    }

    @Test
    void shouldTrimNoRuleBeforeItsCopyIsCommitted() {
        start();
        append("a", "one");
        put("hold b");
        AppendIntake real = node.intake();
        RulesWriter neverForces = new RulesWriter(
                node.rules(),
                new AppendIntake(
                        real.primary(),
                        real.readOnlyMode(),
                        new GroupCommit(log(), real.primary(), force -> {}, time, 0, () -> false, null),
                        real.replication(),
                        real.deadlines(),
                        real.confirmations(),
                        time,
                        real.maxWaitMs(),
                        real.moved()));

        for (int attempt = 0; attempt < 2; attempt++) {
            CompletionStage<RulesWriter.Cleared> cleared = neverForces.clearBefore(neverForces.see(), 2);
            time.advance(2_000);
            assertThat(finish(cleared).before()).isEqualTo(1);
        }
        assertThat(log().end()).as("with one copy").isEqualTo(3);
    }

    @Test
    void shouldLeaveOneCopyInAnIdleLogWithRetention() {
        startWith("retention=10s");
        append("a", "one");
        time.advance(WAIT_MS);
        long end = log().end();

        time.advance(10 * WAIT_MS);

        assertThat(log().end()).isEqualTo(end);
        assertThat(log().start()).isEqualTo(end - 1);
    }

    /** The reserve takes the change. Without one, nothing can be appended until a trim has freed the older half of the log. */
    @ParameterizedTest
    @CsvSource({"20000, keep 1y", "0, hold b"})
    void shouldLetAnOperatorFreeAFullDisk(long reserve, String rule) {
        disk = new SimulatedDisk(200_000);
        settings.put("replicatedlog.segment-bytes", "4096");
        settings.put("replicatedlog.disk-reserve-bytes", "" + reserve);
        start();
        put(rule);
        assertThatThrownBy(() -> IntStream.range(0, 10_000).forEach(i -> {
                    append("", i + "x".repeat(i < 60 ? 1_000 : 0));
                    time.advance(i < 60 ? 1_000 : 0);
                }))
                .isInstanceOf(LogFullException.class);
        if (reserve > 0) {
            assertThatThrownBy(() -> trim(20)).isInstanceOf(TooYoungException.class);
            settings.put(WAIT, "0s");
            start();
            assertThat(rule("remove keep").outcome()).isEqualTo(Outcome.APPLIED);
        }

        trim(30);

        append("", "x".repeat(1_000));
        start();
        assertThat(rules()).isEqualTo(reserve > 0 ? List.of() : List.of(rule));
    }

    @Test
    void shouldRejectRulesBeyondTheLimitAndCopyTheOthers() {
        start();
        rule("add "
                + IntStream.range(0, RuleRequests.MAX_RULES)
                        .mapToObj(i -> "revoke " + i)
                        .collect(Collectors.joining(",")));

        assertThatThrownBy(() -> rule("add protect a")).hasMessageContaining("can have 20000 rules");
        rule("add hold a");
        trim(1);
        start();
        assertThat(rules()).hasSize(RuleRequests.MAX_RULES + 1);
    }

    @Test
    void shouldStartFromItsNoteInALogWithManyErasures() {
        start();
        put("hold a");
        for (int i = 0; i < 1_000; i++) {
            finish(node.erasures().ofStreams("b", Optional.empty(), true).append(CAUSE));
        }
        time.advance(1_000);
        put("hold c");
        assertThat(node.storage().note("rules").load().orElseThrow()).contains("hold a");
        node.storage()
                .note("rules")
                .store(node.storage().note("rules").load().orElseThrow().replace("hold a", "hold z"));

        start();

        assertThat(rules()).containsExactly("hold c", "hold z");
    }

    @ParameterizedTest
    @CsvSource({
        "keep=1d, , replicatedlog.keep=1d",
        ", keep 1d, the rule keep 1d",
        ", hold a, the rule hold a",
        "protect=a, ,"
    })
    void shouldNameTheRuleThatForbidsToEmptyTheLog(String given, String rules, String named) {
        startWith(given);
        put(rules);

        assertThat(node.rules().newest().againstEmptying()).isEqualTo(Optional.ofNullable(named));
    }
}
