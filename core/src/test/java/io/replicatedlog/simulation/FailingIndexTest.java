package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.streams.FaultyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary whose log works, but which rejects the appends that need one of its indexes. */
@Tag("slow")
class FailingIndexTest {

    private static final int SEEDS = 4;

    private int streams;

    enum Failure {
        KEYS_DAMAGED(Node::keyIndex, Failure::damageForGood),
        KEYS_UNREADABLE(Node::keyIndex, store -> store.setUnreadable(true)),
        STREAMS_DAMAGED(Node::streamIndex, Failure::damageForGood),
        STREAMS_UNREADABLE(Node::streamIndex, store -> store.setUnreadable(true));

        private final Function<Node, FaultyStore> index;
        private final Consumer<FaultyStore> harm;

        Failure(Function<Node, FaultyStore> index, Consumer<FaultyStore> harm) {
            this.index = index;
            this.harm = harm;
        }

        private static void damageForGood(FaultyStore store) {
            store.setAlwaysDamaged(true);
            store.damage();
        }

        void hit(Node node) {
            harm.accept(index.apply(node));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldMakeWayForTheNodeWhoseIndexesWork(Failure failure) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = startWithClient(paced);
            Node well = paced.others(primary).get(paced.random.nextInt(2));
            paced.others(well).stream().filter(node -> node != primary).forEach(failure::hit);
            paced.runFor(10_000);

            failure.hit(primary);

            paced.awaitPrimary(List.of(well), 15_000);
            CompletableFuture<Outcome> created = paced.create(well, "last", "m");
            paced.await("a response", 2_000, created::isDone);
            assertThat(created.join().satisfied()).isTrue();
            paced.assertThroughout("no further election", 60_000, paced.noElection());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldStayAndSaySoIfAllIndexesFail(Failure failure) {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = startWithClient(paced);
            paced.others(primary).forEach(failure::hit);
            paced.runFor(10_000);
            assertThat(primary.process().hasFailingIndex()).isFalse();

            failure.hit(primary);

            paced.assertThroughout("no election", 60_000, paced.noElection());
            paced.await("the report", 5_000, primary.process()::hasFailingIndex);
        });
    }

    private Node startWithClient(PacedCluster paced) {
        Node primary = paced.start();
        createRegularly(paced);
        paced.runFor(8_000);
        return primary;
    }

    private void createRegularly(PacedCluster paced) {
        paced.cluster.primary().ifPresent(primary -> paced.create(primary, "order-" + streams++, "m"));
        paced.run.time.after(200, () -> createRegularly(paced));
    }
}
