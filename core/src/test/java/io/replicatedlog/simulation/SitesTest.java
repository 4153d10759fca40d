package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.sites.SiteCommands;
import io.replicatedlog.sites.SiteCommands.Outcome;
import io.replicatedlog.sites.SiteState;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of two sites that few random runs put to the test. Site A begins as the active one. */
@Tag("slow")
class SitesTest {

    private static final long SETTLE_MS = 3_000;

    private TwoSites sites;
    private VirtualTime time;
    private List<Node> siteA;
    private List<Node> siteB;

    private void run(Runnable test) {
        run(3, 3, test);
    }

    private void run(int activeNodes, int standbyNodes, Runnable test) {
        Seeds.each(
                1,
                random -> Quiet.run(() -> {
                    sites = new TwoSites(random, activeNodes, standbyNodes, false);
                    time = sites.run.time;
                    siteA = sites.first;
                    siteB = sites.second;
                    sites.append(siteA, 6);
                    sites.awaitEqual();
                    test.run();
                    return null;
                }));
    }

    // --- a standby

    @Test
    void shouldReportATrueLagOnAnIdleLogAndOverACutLink() {
        run(() -> {
            time.runFor(10_000);
            List<Node> both = List.of(sites.awaitPrimary(siteA), siteB.getFirst());
            assertThat(both)
                    .allSatisfy(node ->
                            assertThat(state(node).lagMs().orElseThrow()).isLessThan(500));

            sites.cut(true);
            time.runFor(10_000);

            assertThat(both).allSatisfy(node -> {
                assertThat(state(node).lagMs().orElseThrow()).isBetween(10_000L, 10_500L);
                assertThat(state(node).problem()).isPresent();
            });
            assertThat(siteB.getFirst().process().getsEntries()).isFalse();
        });
    }

    @Test
    void shouldRejectALinearizableReadAndNameTheActiveSite() {
        run(() -> assertThatThrownBy(() -> sites.await(
                        siteB.getFirst().process().linearizableReads().await()))
                .cause()
                .isInstanceOf(StandbyException.class)
                .hasMessageContaining(siteA.getFirst().member.toString()));
    }

    @Test
    void shouldStopServingWhenATrimOvertakesItAndKeepTheRules() {
        run(() -> {
            Node standby = siteB.getFirst();
            sites.cut(true);
            sites.addRule(sites.awaitPrimary(siteA));
            sites.append(siteA, 8);
            long before = sites.awaitPrimary(siteA).committed();
            sites.append(siteA, 30);
            trim(before);

            sites.cut(false);
            sites.await("the skip", () -> standby.log().start() == before);

            assertThat(standby.process().readiness().obstacle()).isPresent();
            sites.await(
                    "a whole copy",
                    () -> standby.process().readiness().obstacle().isEmpty());
            sites.invariants.checkServes(standby);
            sites.checkAll();
        });
    }

    @Test
    void shouldTrimOnlyOnceItHasTheRepeatedRules() {
        run(() -> {
            sites.addRule(sites.awaitPrimary(siteA));
            sites.append(siteA, 2);
            sites.awaitEqual();
            long before = sites.awaitPrimary(siteA).committed();
            sites.cut(true);
            sites.append(siteA, 30);
            trim(before);

            sites.cut(false);
            sites.await("the trim", () -> {
                siteB.forEach(sites.invariants::checkServes);
                return siteB.stream().anyMatch(node -> node.log().start() == before);
            });
            sites.cut(true);
            siteB.forEach(Node::stopMachine);
            siteB.forEach(Node::startIfDown);
            siteB.forEach(sites.invariants::checkServes);

            sites.cut(false);
            sites.checkAll();
        });
    }

    // --- a switch

    @Test
    void shouldSwitchThereAndBackWithOneLog() {
        run(() -> {
            UUID logId = siteA.getFirst().identity().logId().orElseThrow();

            assertThat(switchTo(siteB).isChanged()).isTrue();
            sites.append(siteB, 3);
            sites.awaitEqual();
            assertThat(switchTo(siteB).isChanged()).isFalse();
            assertThat(switchTo(siteA).logId()).isEqualTo(logId);

            assertThat(sites.checkAll()).isIn(siteA);
        });
    }

    @Test
    void shouldAppendNothingBehindTheSwitchEvenAsTheNextPrimary() {
        run(() -> {
            Node first = sites.awaitPrimary(siteA);
            long end = first.log().end() + 1;
            sites.command(siteB.getFirst(), commands -> commands.switchHere("ada"));
            sites.await("the entry", () -> first.log().end() == end);
            assertClosed(first);
            sites.await(
                    "its copies",
                    () -> siteA.stream()
                            .anyMatch(node -> node != first && node.log().end() == end));
            first.kill();

            sites.await("the next primary", () -> siteA.stream().anyMatch(Node::isPrimary));
            assertClosed(siteA.stream().filter(Node::isPrimary).findFirst().orElseThrow());

            first.startIfDown();
            assertThat(sites.checkAll()).isIn(siteB);
        });
    }

    private void assertClosed(Node primary) {
        assertThatThrownBy(() -> primary.process()
                        .primaryLog()
                        .append(Append.of(List.of(new byte[1]), new WriteQuorum(1)), 0, Optional.empty()))
                .hasMessageContaining("being switched");
        assertThatThrownBy(() -> primary.process().primaryLog().readIndex(1_000))
                .hasMessageContaining("being switched");
        assertThatThrownBy(() -> primary.process().trims().check(1)).hasMessageContaining("being switched");
    }

    @Test
    void shouldElectNoPrimaryWithoutTheEndOfTheOldTurn() {
        run(() -> {
            handOverAndCut();
            time.runFor(SETTLE_MS);
            assertThat(sites.cluster.primaries()).isEmpty();

            sites.cut(false);
            assertThat(sites.checkAll()).isIn(siteB);
        });
    }

    /** Site B knows that it is active, but lacks the last entries. */
    private void handOverAndCut() {
        Node first = sites.awaitPrimary(siteA);
        sites.cut(true);
        sites.append(siteA, 2);
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        siteB.forEach(node -> ids.put(node.member, Optional.of(node.identity().node())));
        SiteCall.Order order = new SiteCall.HandOver(
                first.identity().logId().orElseThrow(),
                first.identity().members().orElseThrow().succeededBy(ids),
                "ada");
        SiteReport answer = sites.await(
                first.process().site().receive(new SiteCall(reportOf(siteB.getFirst()), Optional.of(order))));
        siteB.forEach(node -> node.process().site().receive(new SiteCall(answer, Optional.empty())));
    }

    private SiteReport reportOf(Node node) {
        SiteReport nobody = new SiteReport(
                node.member, new UUID(0, 0), Optional.empty(), OptionalLong.empty(), Optional.empty(), List.of());
        return sites.await(node.process().site().receive(new SiteCall(nobody, Optional.empty())));
    }

    @Test
    void shouldLoseNothingInATakeoverAtTheOldSiteAfterAnInterruptedSwitch() {
        run(() -> {
            handOverAndCut();
            siteB.forEach(Node::kill);
            time.runFor(SETTLE_MS);

            takeOver(siteA, false);
            sites.cut(false);
            siteB.forEach(Node::startIfDown);

            assertThat(sites.checkAll()).isIn(siteA);
            assertThat(sites.invariants.seen).doesNotContain("lost entries");
        });
    }

    @Test
    void shouldIgnoreAnOrderToSwitchThatArrivesLate() {
        run(() -> {
            Identity before = sites.awaitPrimary(siteA).identity();
            SiteCall late = new SiteCall(
                    reportOf(siteB.getFirst()),
                    Optional.of(new SiteCall.HandOver(
                            before.logId().orElseThrow(),
                            before.members()
                                    .orElseThrow()
                                    .succeededBy(Map.of(siteB.getFirst().member, Optional.empty())),
                            "ada")));
            switchTo(siteB);
            sites.awaitEqual();
            switchTo(siteA);

            assertThatThrownBy(() -> sites.await(
                            sites.awaitPrimary(siteA).process().site().receive(late)))
                    .hasMessageContaining("changed its site meanwhile");
            assertThat(sites.checkAll()).isIn(siteA);
        });
    }

    @Test
    void shouldRefuseToSwitchToASiteThatIsBehind() {
        run(() -> {
            siteB.subList(1, 3).forEach(Node::kill);

            assertThatThrownBy(() -> switchTo(siteB)).hasMessageContaining("needs 2 healthy standby nodes");
            sites.append(siteA, 1);
        });
    }

    /** Its log has matched a high epoch, but of the first turn. */
    @Test
    void shouldNotLetANodeThatMissedTwoSwitchesWinWithItsOldLog() {
        run(() -> {
            Node first = sites.awaitPrimary(siteA);
            Node absent =
                    siteA.stream().filter(node -> node != first).findFirst().orElseThrow();
            sites.isolate(absent, true);
            switchTo(siteB);
            sites.append(siteB, 3);
            time.runFor(SETTLE_MS);

            sites.await(sites.command(first, commands -> commands.switchHere("ada")));
            Identity candidate = first.identity();

            LogPosition position = absent.process()
                    .replica()
                    .vote(new VoteRequest(
                            new Vote(candidate.epoch() + 1, candidate.node()),
                            first.member.url(),
                            candidate.logId(),
                            candidate.members()));

            assertThat(position.matched()).isZero();
            sites.isolate(absent, false);
            sites.checkAll();
        });
    }

    @Test
    void shouldNotCountAReplacedDiskThatLearnsOfTheSwitchFromTheOldSite() {
        run(() -> {
            Node behind = siteB.get(2);
            Node replaced = siteB.get(1);
            Node stale =
                    siteA.stream().filter(node -> !node.isPrimary()).findFirst().orElseThrow();
            stale.kill();
            sites.command(siteB.getFirst(), commands -> commands.switchHere("ada"));
            sites.await("the whole log", () -> behind.identity().matched() > 0);
            behind.kill();
            sites.await("a primary", () -> siteB.stream().anyMatch(Node::acceptsAppends));
            sites.cut(true);
            sites.append(siteB, 3);
            siteB.getFirst().kill();
            replaced.loseStorage();

            sites.cluster.nodes.forEach(node -> sites.isolate(node, true));
            List.of(stale, replaced).forEach(Node::startIfDown);
            sites.cluster.wire(replaced, stale).block(false);
            sites.await("the old list", replaced::knowsLog);
            sites.cluster.nodes.forEach(node -> sites.isolate(node, false));
            behind.startIfDown();
            time.runFor(2 * SETTLE_MS);

            assertThat(sites.cluster.primaries()).isEmpty();
            siteB.getFirst().startIfDown();
            sites.checkAll();
        });
    }

    @Test
    void shouldCountANodeThatWasDownDuringTheSwitch() {
        run(() -> {
            Node primary = sites.awaitPrimary(siteA);
            long end = primary.log().end();
            siteB.getLast().kill();
            sites.command(siteB.getFirst(), commands -> commands.switchHere("ada"));
            sites.await("the entry", () -> primary.log().end() > end);

            siteB.get(1).loseStorage();
            siteB.forEach(Node::startIfDown);

            assertThat(sites.checkAll()).isIn(siteB);
        });
    }

    @Test
    void shouldCopyToAReplacedDiskThatKnowsOnlyTheLogsIdAtTheSwitch() {
        run(() -> {
            Node replaced =
                    siteA.stream().filter(node -> !node.isPrimary()).findFirst().orElseThrow();
            replaced.loseStorage();
            replaced.startIfDown();
            sites.await("its first batch", () -> replaced.identity().logId().isPresent());
            assertThat(replaced.identity().members()).isEmpty();
            sites.isolate(replaced, true);

            switchTo(siteB);
            sites.isolate(replaced, false);

            sites.checkAll();
        });
    }

    @Test
    void shouldCommitNoHalfAppendAfterATrimInsideIt() {
        run(() -> {
            Node primary = sites.awaitPrimary(siteA);
            long first = primary.log().end();
            sites.append(siteA, 1); // of twelve messages
            Node behind = siteA.stream()
                    .filter(node -> node.log().end() > first + 5 && node.committed() == first)
                    .findFirst()
                    .orElseThrow();
            sites.isolate(behind, true);
            time.runFor(500);
            sites.trim(primary, first + 5);
            sites.await(
                    "the trim", () -> siteB.stream().allMatch(node -> node.log().start() == first + 5));
            switchTo(siteB);
            sites.await(
                    "the old site's trim",
                    () -> siteA.stream()
                                    .filter(node -> node.log().start() == first + 5)
                                    .count()
                            == 2);

            sites.isolate(behind, false);
            sites.await("its next entries", () -> behind.committed() > first);

            assertThat(behind.log().start()).isEqualTo(first + 5);
            sites.checkAll();
        });
    }

    // --- a takeover

    @Test
    void shouldRefuseATakeoverWhileTheActiveSiteAnswersAndChangeNothingInADryRun() {
        run(() -> {
            long end = sites.awaitPrimary(siteA).committed();

            assertThatThrownBy(() -> takeOver(siteB, false)).hasMessageContaining("still answers");
            Outcome preview = sites.await(sites.command(siteB.getFirst(), commands -> commands.takeOver(true, true)));

            assertThat(preview.fork().orElseThrow().offset()).isEqualTo(end);
            assertThat(sites.checkAll().identity().lineage().isEmpty()).isTrue();
        });
    }

    /** Otherwise the node would reject appends just after the command has reported success. */
    @Test
    void shouldExpectAPrimaryAtANodeThatHasMissedTheElectionOfATakeover() {
        run(() -> {
            Node late = siteB.getLast();
            siteA.forEach(Node::kill);
            time.runFor(60_000);
            assertThat(late.process().leadership().expectsPrimary()).isFalse();

            CompletableFuture<Outcome> outcome =
                    sites.command(siteB.getFirst(), commands -> commands.takeOver(false, false));
            sites.await("the fork", () -> !late.identity().lineage().isEmpty());
            sites.isolate(late, true);
            sites.await(outcome);
            time.runFor(SETTLE_MS); // a vote is a reason to expect one too

            assertThat(late.process().leadership().hasPrimary()).isFalse();
            assertThat(late.process().leadership().expectsPrimary()).isTrue();
            time.runFor(60_000);
            assertThat(late.process().leadership().expectsPrimary()).isFalse();
        });
    }

    @Test
    void shouldTakeTheLongestCopyAndKeepTheIndexes() {
        run(() -> {
            Node longest = siteB.getLast();
            siteB.subList(0, 2).forEach(node -> sites.isolate(node, true));
            sites.append(siteA, 4);
            long end = sites.awaitPrimary(siteA).committed();
            sites.await("the copy", () -> longest.process().streams().knownEnd() == end);
            siteA.forEach(Node::kill);
            siteB.forEach(node -> sites.isolate(node, false));
            siteB.subList(0, 2)
                    .forEach(node -> sites.cluster.wire(node, longest).loseLargeAnswers());

            CompletableFuture<Outcome> outcome =
                    sites.command(siteB.getFirst(), commands -> commands.takeOver(false, false));
            sites.await(
                    "the fork",
                    () -> siteB.stream()
                            .anyMatch(node -> !node.identity().lineage().isEmpty()));

            assertThat(longest.identity().lineage().forks().getLast().offset()).isEqualTo(end);
            assertThat(longest.process().streams().knownEnd()).isEqualTo(end);
            siteB.forEach(node -> sites.cluster.wire(node, longest).mend());
            assertThat(sites.await(outcome).fork().orElseThrow().offset()).isEqualTo(end);
        });
    }

    @Test
    void shouldFenceTheOldSiteOnFirstContactAndSaveWhatOnlyItHas() {
        run(() -> {
            long fork = loseEntries(() -> {});

            sites.await(
                    "the fence",
                    () -> siteA.stream().allMatch(node -> state(node).role() == SiteState.Role.FENCED));
            siteA.forEach(Node::stopMachine);
            sites.cut(true);
            siteA.forEach(Node::startIfDown);
            time.runFor(SETTLE_MS);
            assertThat(siteA).allMatch(node -> !node.isPrimary() && node.log().end() > fork);

            sites.cut(false);
            Outcome outcome = rejoin(siteA);
            assertThat(outcome.nodes()).allMatch(node -> !node.saved().isEmpty());
            assertThat(siteA)
                    .as("the nodes keep the common entries")
                    .allMatch(node -> node.log().end() >= fork);
            sites.checkAll();
            assertThat(sites.invariants.seen).contains("lost entries");
        });
    }

    @Test
    void shouldAcceptNoAppendAtAReturningSiteThatReachesTheNewOne() {
        run(1, 1, () -> {
            Node old = siteA.getFirst();
            old.kill();
            takeOver(siteB, false);
            siteB.getFirst().machine.pause();

            old.startIfDown();

            assertThat(time.runUntil(old::acceptsAppends, 150)).isFalse();
            assertThat(old.isPrimary()).isTrue();
            siteB.getFirst().machine.resume();
            assertThat(time.runUntil(old::acceptsAppends, SETTLE_MS)).isFalse();
        });
    }

    @Test
    void shouldBeginNoSecondLogAtASiteThatHasLostItsDisks() {
        run(1, 1, () -> {
            Node lost = siteA.getFirst();
            lost.loseStorage();
            lost.configure("replicatedlog.create-log", true);
            lost.startIfDown();

            assertThat(time.runUntil(lost::acceptsAppends, SETTLE_MS)).isFalse();
            assertThat(lost.isPrimary()).isTrue();
            assertThat(state(lost).problem().orElseThrow()).contains("take over at the other one");

            lost.loseStorage();
            lost.configure("replicatedlog.create-log", false);
            lost.startIfDown();
            time.runFor(SETTLE_MS);
            assertThat(state(lost).problem().orElseThrow()).contains("take over there");
            takeOver(siteB, false);
            assertThat(sites.checkAll()).isIn(siteB);
        });
    }

    /** Site A goes on alone, and site B takes over. Then the link returns. */
    private long loseEntries(Runnable alone) {
        sites.cut(true);
        sites.append(siteA, 3);
        alone.run();
        time.runFor(SETTLE_MS);
        long fork = takeOver(siteB, false).fork().orElseThrow().offset();
        sites.append(siteB, 5);
        sites.cut(false);
        return fork;
    }

    @Test
    void shouldCopyAgainWhatOnlyTheOldSiteHasErased() {
        run(() -> {
            loseEntries(() -> sites.erase(sites.awaitPrimary(siteA), "a*"));
            rejoin(siteA);
            sites.checkAll();

            assertThat(siteA).allMatch(node -> node.log().read(0, 1, 1).kindAt(0) == Entry.Kind.MESSAGE);
        });
    }

    @Test
    void shouldCopyAgainWhatOnlyTheOldSiteHasTrimmed() {
        run(() -> {
            loseEntries(() -> trim(3));
            rejoin(siteA);
            sites.checkAll();

            assertThat(siteA).allMatch(node -> node.log().start() == 0);
        });
    }

    @Test
    void shouldLeaveTheActiveSiteAloneAfterAnAbandonedTakeover() {
        run(() -> {
            sites.cut(true);
            sites.command(siteB.getFirst(), commands -> commands.takeOver(false, false));
            sites.await(
                    "the fork",
                    () -> siteB.stream()
                            .anyMatch(node -> !node.identity().lineage().isEmpty()));
            siteB.forEach(Node::kill);
            sites.append(siteA, 3);

            sites.cut(false);
            siteB.forEach(Node::startIfDown);
            time.runFor(SETTLE_MS);
            sites.append(siteA, 1);

            rejoin(siteB);
            assertThat(sites.checkAll()).isIn(siteA);
        });
    }

    @Test
    void shouldTakeBackANodeThatHasFencedItsAbandonedFork() {
        run(() -> {
            Predicate<Node> hasForked = node -> !node.identity().lineage().isEmpty();
            sites.cut(true);
            sites.command(siteB.getFirst(), commands -> commands.takeOver(false, false));
            sites.await("the fork", () -> siteB.stream().anyMatch(hasForked));
            Node alone = siteB.stream().filter(hasForked).findFirst().orElseThrow();
            List<Node> others = siteB.stream().filter(hasForked.negate()).toList();
            others.forEach(Node::kill);
            sites.await(sites.command(alone, SiteCommands::fence).exceptionally(_ -> null));
            alone.kill();

            sites.cut(false);
            others.forEach(Node::startIfDown);
            time.runFor(SETTLE_MS);
            switchTo(others);
            alone.startIfDown();

            assertThat(sites.checkAll()).isIn(siteB);
        });
    }

    @Test
    void shouldTakeBackANodeThatHasForkedBesideAnElection() {
        run(() -> {
            Node late = siteB.getLast();
            sites.isolate(late, true);
            Outcome switched = switchTo(siteB);
            SiteReport primary = reportOf(sites.awaitPrimary(siteB));
            Members next = primary.copy().orElseThrow().members();
            SiteCall.Fork order = new SiteCall.Fork(switched.logId(), next.succeededBy(next.ids()));

            late.process().site().receive(new SiteCall(reportOf(siteA.getFirst()), Optional.of(order)));
            sites.await("the fork", () -> !late.identity().lineage().isEmpty());
            sites.isolate(late, false);

            assertThat(sites.checkAll().identity().lineage().isEmpty()).isTrue();
        });
    }

    @Test
    void shouldLoseNothingInATakeoverAfterAFence() {
        run(3, 1, () -> {
            sites.append(siteA, 3);
            sites.await(sites.command(sites.awaitPrimary(siteA), SiteCommands::fence));
            time.runFor(SETTLE_MS);
            assertThat(sites.cluster.primaries()).isEmpty();

            takeOver(siteB, false);

            assertThat(sites.checkAll()).isIn(siteB);
            assertThat(sites.invariants.seen).doesNotContain("lost entries");
        });
    }

    @Test
    void shouldNeverFenceTheParentOfARestoredLog() {
        run(() -> {
            Node primary = sites.awaitPrimary(siteA);
            SiteReport.Copy own = reportOf(primary).copy().orElseThrow();
            Member drill = new Member(URI.create("http://drill:8080"));
            SiteReport.Copy restored = new SiteReport.Copy(
                    new UUID(1, 1),
                    own.lineage().forked(own.logId(), 2),
                    Members.of(List.of(drill.url())).inEpoch(99),
                    0,
                    2,
                    2,
                    0,
                    SiteReport.Grade.PRIMARY);

            primary.process()
                    .site()
                    .receive(new SiteCall(
                            new SiteReport(
                                    drill,
                                    new UUID(2, 2),
                                    Optional.of(restored),
                                    OptionalLong.empty(),
                                    Optional.empty(),
                                    List.of()),
                            Optional.empty()));
            time.runFor(SETTLE_MS);

            assertThat(primary.acceptsAppends()).isTrue();
        });
    }

    private static SiteState state(Node node) {
        return node.process().site().state().orElseThrow();
    }

    private void trim(long before) {
        Node primary = sites.awaitPrimary(siteA);
        time.runFor(500); // until the rules are committed
        sites.trim(primary, before);
        sites.await("the trim", () -> siteA.stream().allMatch(node -> node.log().start() == before));
    }

    private Outcome switchTo(List<Node> site) {
        return sites.await(sites.command(site.getFirst(), commands -> commands.switchHere("ada")));
    }

    private Outcome takeOver(List<Node> site, boolean isForced) {
        return sites.await(sites.command(site.getFirst(), commands -> commands.takeOver(isForced, false)));
    }

    private Outcome rejoin(List<Node> site) {
        return sites.await(sites.command(site.getFirst(), SiteCommands::rejoin));
    }
}
