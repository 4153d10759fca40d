package io.replicatedlog.aging;

import static io.replicatedlog.fatal.BrokenClasses.checked;

import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.protocol.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Asks the other members for their {@link MeasuredAges}, so that a node which is new, or was away, keeps no entry for longer than they
 * would. A response can have 100 kB, so the pause after it doubles unless it brought news.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during calls.
 */
public final class AgeExchange {

    /** The longest pause between two calls to a member, as a number of calls of {@link #run}. */
    private static final int MAX_PAUSE_RUNS = 300;

    /** Two nodes that run without interruption differ by less than this many periods plus {@link #NEWS_FRACTION}. */
    private static final int NEWS_PERIODS = 10;

    private static final int NEWS_FRACTION = Ages.RESOLUTION / 2;

    private final Member self;
    private final IdentityStore identity;
    private final MeasuredAges ages;
    private final Function<Member, Peer> peers;
    private final Executor calls;
    private final long periodMs;

    /** The pauses start again in each epoch, because a new primary acts on its ages. */
    private final Map<Member, Turn> turns = new HashMap<>();

    private Optional<Epoch> epoch = Optional.empty();
    private long runs;

    /** @param dueRun {@link Long#MAX_VALUE} during a call */
    private record Turn(long dueRun, int pauseRuns) {

        static final Turn FIRST = new Turn(0, 1);
    }

    /** @param periodMs between two calls of {@link #run} */
    public AgeExchange(
            Member self,
            IdentityStore identity,
            MeasuredAges ages,
            Function<Member, Peer> peers,
            Executor calls,
            long periodMs) {
        this.self = self;
        this.identity = identity;
        this.ages = ages;
        this.peers = peers;
        this.calls = calls;
        this.periodMs = periodMs;
    }

    /** Starts the calls that are due. Call it regularly. */
    public void run() {
        Identity known = identity.load();
        ages.measured().ifPresent(prefix -> ask(known, prefix));
    }

    private synchronized void ask(Identity known, LogPrefix prefix) {
        runs++;
        if (!epoch.equals(known.currentEpoch())) {
            epoch = known.currentEpoch();
            turns.clear();
        }
        known.members().stream()
                .flatMap(members -> members.list().stream())
                .filter(member -> !member.equals(self))
                .forEach(member -> {
                    Turn turn = turns.getOrDefault(member, Turn.FIRST);
                    if (runs >= turn.dueRun()) {
                        turns.put(member, new Turn(Long.MAX_VALUE, turn.pauseRuns()));
                        calls.execute(() -> call(member, prefix));
                    }
                });
    }

    private void call(Member member, LogPrefix prefix) {
        Failure.staged(() -> peers.apply(member).ages(prefix))
                .thenApply(theirs -> isNews(theirs, ages.learn(prefix, theirs)))
                .whenComplete(checked((isNews, failure) -> ended(member, failure == null && isNews)));
    }

    private boolean isNews(Ages theirs, Ages own) {
        return theirs.marks()
                .anyMatch(mark -> mark.ageMs() - own.ageMs(mark.end() - 1)
                        > NEWS_PERIODS * periodMs + mark.ageMs() / NEWS_FRACTION);
    }

    private synchronized void ended(Member member, boolean isNews) {
        int pauseRuns = isNews
                ? 1
                : Math.min(
                        MAX_PAUSE_RUNS,
                        2 * turns.getOrDefault(member, Turn.FIRST).pauseRuns());
        turns.put(member, new Turn(runs + pauseRuns, pauseRuns));
    }
}
