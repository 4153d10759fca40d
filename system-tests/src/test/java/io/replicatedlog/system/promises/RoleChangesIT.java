package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import jakarta.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands and the console tell by a node's role which fields its state has, so both must be of one moment. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class RoleChangesIT {

    /** Only a few transfers in a hundred fall into a request. */
    private static final int TRANSFERS = 300;

    private static final int READERS_OF_A_NODE = 3;

    private record Shape(String role, boolean listsSecondaries) {}

    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void shouldListSecondariesOnlyAndAlwaysAsThePrimary() throws Exception {
        Set<Shape> seen = new HashSet<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (LibertyCluster cluster = LibertyCluster.start("role-changes", 2, Map.of())) {
            List<LibertyNode> nodes = cluster.nodes();
            List<Future<Set<Shape>>> readers = new ArrayList<>();
            for (int i = 0; i < READERS_OF_A_NODE; i++) {
                nodes.forEach(node -> readers.add(threads.submit(() -> shapesAt(node))));
            }
            for (int i = 0; i < TRANSFERS; i++) {
                nodes.get(0).client().promote(nodes.get(i % nodes.size()).url());
            }
            isOver.set(true);
            for (Future<Set<Shape>> reader : readers) {
                seen.addAll(reader.get());
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(seen)
                .containsExactlyInAnyOrder(
                        new Shape("PRIMARY", true), new Shape("CANDIDATE", false), new Shape("SECONDARY", false));
    }

    private Set<Shape> shapesAt(LibertyNode node) {
        Set<Shape> shapes = new HashSet<>();
        while (!isOver.get()) {
            JsonObject state = node.client().cluster();
            shapes.add(new Shape(state.getString("role"), state.containsKey("secondaries")));
        }
        return shapes;
    }
}
