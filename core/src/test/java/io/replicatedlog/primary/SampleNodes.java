package io.replicatedlog.primary;

import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.reading.CommittedOffset;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sample nodes of a cluster: a primary, and secondaries that are numbered from 1. */
public final class SampleNodes {

    private static final List<Member> SECONDARIES = IntStream.rangeClosed(1, 10)
            .mapToObj(number -> new Member(URI.create("http://secondary" + number + ":8080")))
            .toList();

    private SampleNodes() {}

    static Member secondary(int number) {
        return SECONDARIES.get(number - 1);
    }

    static List<Member> secondaries(int count) {
        return SECONDARIES.subList(0, count);
    }

    /** The node id of a secondary. */
    static UUID nodeId(int number) {
        return new UUID(9, number);
    }

    /** @param nodes the primary included */
    static Members members(int nodes) {
        return Members.of(Stream.concat(
                        Stream.of(SamplePrimary.URL),
                        secondaries(nodes - 1).stream().map(Member::url))
                .toList());
    }

    /** @param nodes the primary included */
    public static PendingAppends pending(int nodes) {
        return pending(nodes, new CommittedOffset(0));
    }

    public static PendingAppends pending(int nodes, CommittedOffset committed) {
        return new PendingAppends(secondaries(nodes - 1), committed, Runnable::run);
    }
}
