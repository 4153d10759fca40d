package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.Vote;
import io.replicatedlog.runtime.ManualTime;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node starts under a URL that its stored members lack. */
class MembershipViewTest {

    private static final UUID NODE = new UUID(8, 8);
    private static final Epoch EPOCH = new Epoch(new UUID(1, 1), 5);
    private static final Member BEFORE = member(1);
    private static final Member NOW = member(4);
    private static final Members ONE = list(BEFORE).inEpoch(5);

    private final IdentityStore identity = new SampleNode(SampleNode.Configured.PLAIN).identity;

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
        identity.update(any -> stored);
        new MembershipView(NOW, Optional.ofNullable(configured), identity, new ReadOnlyMode(), new ManualTime())
                .followOwnAddress();
        return identity.load().members().orElseThrow();
    }

    private static Identity leading(Members members) {
        return Identity.create(NODE).leading(EPOCH, BEFORE.url(), members);
    }

    private static Members list(Member... members) {
        return Members.of(Stream.of(members).map(Member::url).toList());
    }
}
