package io.replicatedlog.identity;

import static io.replicatedlog.log.SampleRecords.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Changes of the identity after votes, changes of the epoch and resets. */
class IdentityTest {

    private static final UUID NODE = new UUID(8, 8);
    private static final UUID ANOTHER = new UUID(7, 7);
    private static final UUID LOG = new UUID(1, 1);
    private static final Epoch SECOND = new Epoch(LOG, 2);
    private static final Epoch THIRD = new Epoch(LOG, 3);
    private static final Epoch OF_ANOTHER_LOG = new Epoch(new UUID(2, 2), 4);
    private static final URI URL = URI.create("http://one:8080");
    private static final URI ELSEWHERE = URI.create("http://two:8080");
    private static final Members WITH_THIS_NODE = members(NODE);
    private static final Members WITHOUT_THIS_NODE = members(new UUID(6, 6));

    private final Identity created = Identity.create(NODE);

    @Test
    void shouldBeIncompleteAndWithoutAnEpochWhenCreated() {
        assertThat(created.epoch()).isZero();
        assertThat(created.isComplete()).isFalse();
        assertThat(created.leads()).isFalse();
        assertThat(created.members()).isEmpty();
    }

    /** An empty storage belongs to a new node, or to one that has lost its acknowledged entries. */
    @Test
    void shouldBeCompleteOnlyInALogWhoseFirstMembersIncludeTheNode() {
        assertThat(follows(created, SECOND, Optional.of(WITH_THIS_NODE)).isComplete())
                .isTrue();
        assertThat(follows(created, SECOND, Optional.of(WITHOUT_THIS_NODE)).isComplete())
                .isFalse();
        assertThat(follows(created, SECOND, Optional.empty()).isComplete()).isFalse();
    }

    @Test
    void shouldStayIncompleteInTheNextEpochOfTheSameLog() {
        Identity lost = follows(created, SECOND, Optional.of(WITH_THIS_NODE)).incomplete();

        assertThat(follows(lost, THIRD, Optional.of(WITH_THIS_NODE)).isComplete())
                .isFalse();
    }

    @Test
    void shouldKeepItsStateInTheNextEpochOfTheSameLog() {
        Identity following = follows(created, SECOND, Optional.of(WITH_THIS_NODE))
                .matchedEpoch()
                .committed(5);

        Identity next = follows(following, THIRD, Optional.empty());

        assertThat(next.currentEpoch()).contains(THIRD);
        assertThat(next.matched()).as("the log is not matched yet").isEqualTo(2);
        assertThat(next.committed()).isEqualTo(5);
        assertThat(next.isComplete()).isTrue();
        assertThat(next.members()).contains(WITH_THIS_NODE);
        assertThat(next.matchedEpoch().matched()).isEqualTo(3);
    }

    @Test
    void shouldResetItsStateInAnotherLog() {
        Identity following = follows(created, SECOND, Optional.of(WITH_THIS_NODE))
                .matchedEpoch()
                .committed(5);

        Identity elsewhere = follows(following, OF_ANOTHER_LOG, Optional.empty());

        assertThat(elsewhere.matched()).isZero();
        assertThat(elsewhere.committed()).isZero();
        assertThat(elsewhere.isComplete()).isFalse();
        assertThat(elsewhere.members()).isEmpty();
        assertThat(elsewhere.isOf(LOG)).isFalse();
    }

    @Test
    void shouldCountFollowingAPrimaryAsAVoteForIt() {
        Identity following = follows(created.voted(new Vote(1, NODE)), SECOND, Optional.empty());

        assertThat(following.vote()).contains(new Vote(2, ANOTHER));
        assertThat(following.leads()).isFalse();
        assertThat(following.hasVotedForAnother(2, NODE)).isTrue();
        assertThat(following.hasVotedForAnother(2, ANOTHER)).isFalse();
        assertThat(following.hasVotedForAnother(3, NODE)).isFalse();
    }

    @Test
    void shouldKeepAVoteInAHigherEpochThanItFollows() {
        Vote higher = new Vote(9, ANOTHER);

        assertThat(created.voted(higher)
                        .following(SECOND, Optional.of(ANOTHER), Optional.of(URL), Optional.empty())
                        .vote())
                .contains(higher);
    }

    @Test
    void shouldVoteForItselfAndMatchItsOwnLogAsThePrimary() {
        Identity leading = created.leading(THIRD, URL, WITHOUT_THIS_NODE);

        assertThat(leading.leads()).isTrue();
        assertThat(leading.vote()).contains(new Vote(3, NODE));
        assertThat(leading.primary()).contains(URL);
        assertThat(leading.matched()).isEqualTo(3);
        assertThat(leading.members()).contains(WITHOUT_THIS_NODE);
        assertThat(leading.isComplete()).as("not before it is established").isFalse();
        assertThat(leading.voted(new Vote(4, ANOTHER)).leads())
                .as("the node has voted in a higher epoch")
                .isFalse();
    }

    @Test
    void shouldBeCompleteOnceItWasEmptiedForAnEpoch() {
        Identity following =
                follows(created, SECOND, Optional.of(WITHOUT_THIS_NODE)).committed(5);

        Identity emptied = following.emptied(OF_ANOTHER_LOG);

        assertThat(emptied.node()).isEqualTo(NODE);
        assertThat(emptied.currentEpoch()).contains(OF_ANOTHER_LOG);
        assertThat(emptied.committed()).isZero();
        assertThat(emptied.matched()).isZero();
        assertThat(emptied.isComplete())
                .as("the node has acknowledged no entry of that log")
                .isTrue();
        assertThat(following.emptied(ANOTHER)).as("another storage").isEqualTo(Identity.create(ANOTHER));
    }

    @Test
    void shouldKeepTheNewestMembers() {
        Members old = WITH_THIS_NODE;
        Members newer = old.learning(new Member(ELSEWHERE), Optional.empty());
        Identity told = follows(created, SECOND, Optional.of(newer));

        assertThat(follows(told, SECOND, Optional.of(old)).members()).contains(newer);
        assertThat(told.newest(Optional.of(old))).contains(newer);
        assertThat(follows(created, SECOND, Optional.of(old)).newest(Optional.of(newer)))
                .contains(newer);
        assertThat(created.newest(Optional.of(old))).contains(old);
        assertThat(created.newest(Optional.empty())).isEmpty();
    }

    @Test
    void shouldReturnThePositionOfTheLog() {
        Log log = new InMemoryLog(10_000);
        append(log, 1, "a");
        append(log, 2, "b");
        Identity following = follows(created, SECOND, Optional.of(WITH_THIS_NODE))
                .matchedEpoch()
                .committed(1)
                .voted(new Vote(9, ANOTHER));

        assertThat(following.position(log, Optional.empty()))
                .isEqualTo(new LogPosition(NODE, 9, Optional.of(SECOND), 2, 2, 2, 1, true, Optional.empty()));
        assertThat(created.position(new InMemoryLog(10), Optional.empty()))
                .isEqualTo(new LogPosition(NODE, 0, Optional.empty(), 0, 0, 0, 0, false, Optional.empty()));
    }

    private static Identity follows(Identity before, Epoch currentEpoch, Optional<Members> members) {
        return before.following(currentEpoch, Optional.of(ANOTHER), Optional.of(ELSEWHERE), members);
    }

    private static Members members(UUID first) {
        return new Members(
                new Members.Version(2, 0),
                Map.of(
                        new Member(URL), Optional.of(first),
                        new Member(ELSEWHERE), Optional.of(ANOTHER)));
    }
}
