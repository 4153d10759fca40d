package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.identity;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.VoteTally.Wait;
import io.replicatedlog.election.VoteTally.Win;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import java.util.OptionalInt;
import java.util.UUID;

/** The first member as a candidate, and the votes that it receives. */
final class SampleCandidate {

    static final long EPOCH = 9;
    static final UUID NEW_LOG = new UUID(3, 3);

    final VoteTally tally;

    /** @param primary the number of the last primary */
    SampleCandidate(
            int nodes, LogPosition own, int primary, boolean createsLog, boolean isFixed, OptionalInt sufficient) {
        Members known = members(nodes);
        Members configured = Members.of(known.list().stream().map(Member::url).toList());
        tally = new VoteTally(
                new Voters(
                        member(1),
                        own.currentEpoch().isEmpty() ? configured : known,
                        createsLog,
                        false,
                        isFixed,
                        sufficient),
                identity(own, primary, nodes, EPOCH),
                own,
                EPOCH);
    }

    static SampleCandidate candidate(int nodes, LogPosition own) {
        return new SampleCandidate(nodes, own, 2, true, false, OptionalInt.empty());
    }

    /** The candidate was the last primary. */
    static SampleCandidate lastPrimary(int nodes, LogPosition own) {
        return new SampleCandidate(nodes, own, 1, true, false, OptionalInt.empty());
    }

    /** An operator has declared this number of votes sufficient. */
    static SampleCandidate candidateWith(int sufficient, int nodes, LogPosition own) {
        return new SampleCandidate(nodes, own, 2, true, false, OptionalInt.of(sufficient));
    }

    /** Receives the votes of the members with these positions. */
    SampleCandidate receives(LogPosition... votes) {
        for (LogPosition position : votes) {
            tally.granted(member(number(position)), position);
        }
        return this;
    }

    Win wins() {
        assertThat(tally.decide(NEW_LOG)).isInstanceOf(Win.class);
        return (Win) tally.decide(NEW_LOG);
    }

    /** @return the whole reason to wait, which contains this text */
    String waits(String why) {
        assertThat(tally.decide(NEW_LOG)).isInstanceOf(Wait.class);
        String reason = ((Wait) tally.decide(NEW_LOG)).why();
        assertThat(reason).contains(why);
        return reason;
    }
}
