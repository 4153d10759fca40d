package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.election.MemberChanges.Standing;
import io.replicatedlog.election.Membership.Outcome;
import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of the members; the first of three is the primary. */
class MembershipTest {

    private static final UUID NODE = new UUID(8, 8);
    private static final Epoch EPOCH = new Epoch(new UUID(1, 1), 5);
    private static final Member BEFORE = member(1);
    private static final Member NOW = member(4);
    private static final Members ONE = list(BEFORE).inEpoch(5);
    private static final Condition<Throwable> UNCHANGED = new Condition<>(
            failure -> failure instanceof RequestRefusedException refused
                    && refused.reason() == RequestRefusedException.Reason.MEMBERS_UNCHANGED,
            "the reason MEMBERS_UNCHANGED");
    private static final Condition<Throwable> UNCHANGED_AS_CAUSE = new Condition<>(
            failure -> UNCHANGED.matches(failure.getCause()), "a cause with the reason MEMBERS_UNCHANGED");

    private final LogLines lines = new LogLines(Leadership.class);
    private final LogLines ofMembership = new LogLines(Membership.class);
    private SampleNode node;

    @BeforeEach
    void becomePrimary() {
        node = new SampleNode(Configured.PLAIN).holding("a", "b").started();
        node.winsElection();
        node.second.acknowledgesWithMembers(2, 0);
        node.passes(0);
        assertThat(node.primaryLog.areMembersInstalled()).isTrue();
    }

    @AfterEach
    void stopListening() {
        lines.close();
        ofMembership.close();
    }

    @Test
    void shouldAddANodeAsALearnerAndMakeItAMemberOnceItHoldsTheLog() {
        CompletableFuture<Outcome> added = add(4);
        node.fourth.answersPingAs(4);
        node.passes(0);
        assertThat(node.stored().members().orElseThrow().isLearner(member(4)))
                .as("stored as a learner")
                .isTrue();
        storesMembers(node.second);
        assertThat(added).isCompletedWithValue(new Outcome(member(4), Standing.LEARNER, true));
        assertThat(node.primaryLog.members().orElseThrow().list()).hasSize(3);

        node.fourth.acknowledgesWithMembers(2, 77);
        node.passes(TIMEOUT_MS / 4);
        assertThat(present().isLearner(member(4)))
                .as("before its refill is confirmed")
                .isTrue();
        node.fourth.acknowledges(2);
        node.passes(TIMEOUT_MS / 4);

        assertThat(present().list()).containsExactly(member(1), member(2), member(3), member(4));
        assertThat(present().learners()).isEmpty();
        assertThat(node.stored().members()).contains(present());
    }

    @Test
    void shouldNotAddANodeThatIsUnreachableOrAMemberUnderAnotherUrl() {
        CompletableFuture<Outcome> unreachable = add(4);
        node.fourth.isUnreachable();
        node.passes(0);
        assertThatThrownBy(unreachable::join)
                .has(UNCHANGED_AS_CAUSE)
                .hasMessageContaining("http://node4:8080 cannot be added: connection refused");

        CompletableFuture<Outcome> alias = add(4);
        node.fourth.answersPingAs(3);
        node.passes(0);
        assertThatThrownBy(alias::join)
                .hasMessageContaining("http://node4:8080 and http://node3:8080 are the same node");

        assertThat(present()).isEqualTo(before());
    }

    @Test
    void shouldIgnoreTheAdditionOfAMemberAndTheRemovalOfAnotherNode() {
        assertThat(add(2)).isCompletedWithValue(new Outcome(member(2), Standing.MEMBER, true));

        assertThat(remove(9)).isCompletedWithValue(new Outcome(member(9), Standing.REMOVED, true));

        assertThat(present()).isEqualTo(before());
    }

    @Test
    void shouldRemoveAnUnreachableMemberWhileAMajorityFollows() {
        CompletableFuture<Outcome> removed = remove(3);
        assertThat(present().list()).containsExactly(member(1), member(2));
        assertThat(removed).as("before another member has stored it").isNotDone();

        storesMembers(node.second);

        assertThat(removed).isCompletedWithValue(new Outcome(member(3), Standing.REMOVED, true));
    }

    @Test
    void shouldNotRemoveAMemberIfTooFewOthersFollow() {
        CompletableFuture<Outcome> removed = remove(2);
        node.passes(3 * TIMEOUT_MS);

        assertThatThrownBy(removed::join)
                .has(UNCHANGED_AS_CAUSE)
                .hasMessageContaining("only 1 of 2 members would follow");
        assertThat(present()).isEqualTo(before());
    }

    @Test
    void shouldMakeOneChangeAtATime() {
        remove(3);
        CompletableFuture<Outcome> second = add(3);
        node.third.answersPingAs(3);
        node.passes(0);
        assertThat(present().isLearner(member(3)))
                .as("before another member has stored the first change")
                .isFalse();

        storesMembers(node.second);

        assertThat(present().isLearner(member(3))).isTrue();
        storesMembers(node.second);
        assertThat(second).isCompletedWithValue(new Outcome(member(3), Standing.LEARNER, true));
    }

    @Test
    void shouldFailIfTheLastChangeIsStillInProgress() {
        remove(3);
        CompletableFuture<Outcome> second = add(3);
        node.third.answersPingAs(3);
        node.second.doesNotAcknowledge();
        node.passes(3 * TIMEOUT_MS);

        assertThatThrownBy(second::join).hasMessageContaining("The last change of the members is still in progress");
    }

    @Test
    void shouldNotKnowTheOutcomeIfItStepsDownBeforeAMajorityHasTheChange() {
        CompletableFuture<Outcome> removed = remove(3);

        node.receivesHeartbeat(2, present().version().epoch() + 1);
        node.passes(20);

        assertThatThrownBy(() -> removed.getNow(null)).hasCause(InDoubtException.ofMembers());
    }

    @Test
    void shouldNotKnowTheOutcomeIfItStepsDownWhileItStoresTheChange() {
        assertThatThrownBy(() -> node.primaryLog.changeMembers(members -> {
                    node.primaryLog.stepDownBelow(Long.MAX_VALUE, "another primary");
                    return members.left(member(3));
                }))
                .isInstanceOf(InDoubtException.class)
                .hasMessage(InDoubtException.ofMembers().getMessage());

        assertThat(node.stored().members().orElseThrow().list()).doesNotContain(member(3));
    }

    @Test
    void shouldNotRemoveThePrimary() {
        assertThatThrownBy(() -> remove(1)).has(UNCHANGED);
    }

    @Test
    void shouldRecordChangesOfTheMembers() {
        node.passes(TIMEOUT_MS);
        remove(3);
        node.passes(TIMEOUT_MS / 4);

        assertThat(node.leadership.memberChanges().last(member(3)))
                .hasValueSatisfying(change -> assertThat(change.standing()).isEqualTo(Standing.REMOVED));
    }

    @Test
    void shouldUseANewerListOfMembersFromARefusal() {
        node = new SampleNode(Configured.PLAIN).holding("a").started();
        Members newer = members(3).left(member(3));
        node.startsPreVote();

        node.second.knowsMembers(newer);
        node.passes(TIMEOUT_MS / 4);

        assertThat(node.second.preVoteRequests())
                .last()
                .satisfies(request -> assertThat(request.members()).contains(newer));
        assertThat(node.readOnlyMode.reason().orElseThrow()).doesNotContain("is not among");
    }

    @Test
    void shouldStartNoPreVoteAfterItWasRemoved() {
        node = new SampleNode(Configured.PLAIN).holding("a").started();
        node.startsPreVote();

        node.second.knowsMembers(members(3).left(member(1)));
        node.passes(10 * TIMEOUT_MS);

        assertThat(node.preVotes()).isEqualTo(1);
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("is not among the members of the log");
    }

    /** For instance on another port. */
    @Test
    void shouldReportAtItsStartThatTheMembersKnowItByAnotherUrl() {
        node = new SampleNode(Configured.PLAIN).holding("a");
        node.identity.update(before -> before.changed(members(3).left(member(1))));
        try (LogLines ofMembers = new LogLines(Membership.class)) {
            node.started();

            assertThat(node.readOnlyMode.reason().orElseThrow())
                    .contains(
                            member(1) + ", is not among the members", member(2).toString(), "advertised-url");
            assertThat(ofMembers.at(Level.WARNING)).hasSize(1);
        }
    }

    @Test
    void shouldWarnOnceIfItIsConfiguredWithOtherMembers() {
        node = new SampleNode(Configured.PLAIN).holding("a", "b").started();
        try (LogLines ofMembers = new LogLines(Membership.class)) {
            node.receivesHeartbeat(2, LAST_EPOCH);
            assertThat(ofMembers.all()).isEmpty();

            node.storesMembers(2);
            node.receivesHeartbeat(2, LAST_EPOCH + 1);
            node.receivesHeartbeat(2, LAST_EPOCH + 2);

            assertThat(ofMembers.at(Level.WARNING))
                    .singleElement()
                    .asString()
                    .contains("this node is configured with", "Configure the same nodes everywhere");
        }
    }

    // --- a node starts under a URL that its stored members lack

    @Test
    void shouldFollowTheAddressOfTheOnlyMember() {
        Members moved = started(leading(ONE), list(NOW));

        assertThat(moved.list()).containsExactly(NOW);
        assertThat(moved.isNewerThan(ONE)).isTrue();
    }

    @Test
    void shouldFollowItAgainAfterAStopDuringTheElection() {
        Identity candidate = leading(ONE.movedTo(member(2), NODE)).voted(new Vote(6, NODE));

        assertThat(started(candidate, list(NOW)).list()).containsExactly(NOW);
    }

    @Test
    void shouldNotTakeThePlaceOfTheMemberThatRemovedThisNode() {
        Identity removed = Identity.create(NODE)
                .following(EPOCH, Optional.of(new UUID(7, 7)), Optional.of(BEFORE.url()), Optional.of(ONE));

        assertThat(started(removed, list(NOW))).isEqualTo(ONE);
        assertThat(started(removed.voted(new Vote(6, NODE)), list(NOW))).isEqualTo(ONE);
    }

    @Test
    void shouldKeepTheMembersInACopyFromALargerCluster() {
        for (Members larger : List.of(list(BEFORE, member(2)).inEpoch(5), ONE.learning(member(2), Optional.empty()))) {
            assertThat(started(leading(larger), list(NOW))).isEqualTo(larger);
        }
    }

    @Test
    void shouldKeepTheMemberInACopyThatIsMeantToJoinIt() {
        assertThat(started(leading(ONE), list(BEFORE, NOW))).isEqualTo(ONE);
        assertThat(started(leading(ONE), null)).isEqualTo(ONE);
    }

    /** The stored members after the start. */
    private Members started(Identity stored, Members configured) {
        SampleNode restarted = new SampleNode(Configured.PLAIN);
        restarted.identity.update(any -> stored);
        ElectionSettings settings = new ElectionSettings(
                NOW,
                Optional.ofNullable(configured),
                new Sites(List.of(NOW), List.of()),
                false,
                false,
                false,
                true,
                true,
                TIMEOUT_MS,
                TIMEOUT_MS,
                1);
        new Membership(settings, restarted.parts, restarted.environment, any -> null).followOwnAddress();
        return restarted.identity.load().members().orElseThrow();
    }

    private static Identity leading(Members members) {
        return Identity.create(NODE).leading(EPOCH, BEFORE.url(), members);
    }

    private static Members list(Member... members) {
        return Members.of(Stream.of(members).map(Member::url).toList());
    }

    private CompletableFuture<Outcome> add(int number) {
        CompletableFuture<Outcome> added =
                node.leadership.membership().add(member(number)).toCompletableFuture();
        node.passes(0);
        return added;
    }

    private CompletableFuture<Outcome> remove(int number) {
        CompletableFuture<Outcome> removed =
                node.leadership.membership().remove(member(number)).toCompletableFuture();
        node.passes(0);
        return removed;
    }

    /** The member stores the list in the last batch. */
    private void storesMembers(FakeMember member) {
        node.passes(0);
        member.acknowledgesWithMembers(node.log.end(), 0);
        node.passes(20);
    }

    private Members present() {
        return node.primaryLog.members().orElseThrow();
    }

    private Members before() {
        return members(3).inEpoch(present().version().epoch());
    }
}
