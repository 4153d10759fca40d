package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.UnaskedPeer;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.storage.PeerCopies;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes whose files are damaged repair each other. */
@Timeout(60)
class ReplicaRepairTest extends ReplicaFixture {

    private static final int ENTRIES = 30;
    private static final int SEGMENT_ENTRIES = 10;
    private static final int RECORD_BYTES = 50;
    private static final List<String> MESSAGES =
            IntStream.range(0, ENTRIES).mapToObj(i -> "message " + (1_000 + i)).toList();

    private final ManualTime time = new ManualTime();

    /** The nodes that answer. */
    private final List<Node> reachable = new ArrayList<>();

    private Node first;
    private Node second;

    /** A node with all entries and a committed offset. */
    private final class Node {

        private final UUID id;
        private final SimulatedDisk disk = new SimulatedDisk();
        private Storage storage;
        private Replica replica;

        /** Runs once another node has answered. */
        private Runnable answered = () -> {};

        private Node(int number, int committed) throws IOException {
            id = new UUID(9, number);
            start();
            for (int first = 0; first < ENTRIES; first += SEGMENT_ENTRIES) {
                String[] some = MESSAGES.subList(first, first + SEGMENT_ENTRIES).toArray(String[]::new);
                receive(first, committed, records(first, 1, some));
            }
            receive(ENTRIES, committed, Records.empty(ENTRIES));
        }

        private void receive(int first, int committed, Records records) {
            replica.receive(batch(FIRST, Math.min(1, first), records)
                    .committed(committed)
                    .end(ENTRIES)
                    .members(members(id))
                    .build());
        }

        private void start() throws IOException {
            SegmentedLog.Limits limits = new SegmentedLog.Limits(SEGMENT_ENTRIES * RECORD_BYTES, 0);
            PeerCopies copies = PeerCopies.of(this::others, 3 * RECORD_BYTES);
            storage = Storage.inFiles(
                    disk,
                    new Storage.Bounds(limits, 1_000),
                    id,
                    (log, from, previousEpoch) -> {
                        Records some = copies.committed(log, from, previousEpoch);
                        answered.run();
                        return some;
                    },
                    new Storage.Signals(new Liveness(), new ReadOnlyMode(), change -> {}),
                    time,
                    left -> {});
            replica = new Replica(
                    storage.log(),
                    storage.identity(),
                    storage.committed(),
                    storage::requireResponsive,
                    Replica.Listener.NONE,
                    new Random(1),
                    LARGE_BUFFER,
                    VoteLifetime.NONE,
                    new ManualTime());
        }

        private List<Peer> others() {
            return reachable.stream()
                    .filter(other -> other != this)
                    .map(Node::peer)
                    .toList();
        }

        private Peer peer() {
            return new UnaskedPeer() {
                @Override
                public CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes) {
                    return CompletableFuture.completedFuture(replica.committed(log, from, previousEpoch, maxBytes));
                }
            };
        }

        /** Without index files, opening reads every segment. */
        private void restartAndFindTheDamage() throws IOException {
            storage.close();
            for (String name : disk.list()) {
                if (name.endsWith(".index")) {
                    disk.delete(name);
                }
            }
            start();
            assertThat(storage.failure()).isPresent();
        }

        private void damage(String offsets) {
            for (String offset : offsets.split(" ")) {
                int first = Integer.parseInt(offset) / SEGMENT_ENTRIES * SEGMENT_ENTRIES;
                int position = (Integer.parseInt(offset) - first) * RECORD_BYTES;
                disk.flip("0".repeat(18) + String.format("%02d", first) + ".log", 8 * (position + 40));
            }
            storage.verify(read -> {});
            assertThatThrownBy(() -> storage.log().read(0, 1, 1)).isInstanceOf(StorageException.class);
        }

        private List<String> committed(UUID log, long from, long previousEpoch) {
            return list(replica.committed(log, from, previousEpoch, 10_000)).stream()
                    .map(Entry::message)
                    .toList();
        }

        private void repair() {
            time.advance(10_000);
            storage.check();
            storage.verify(read -> {});
        }

        private void assertWhole() {
            assertThat(storage.failure()).isEmpty();
            assertThat(messages(storage.log())).isEqualTo(MESSAGES);
            assertThat(storage.identity().load().isComplete()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 15", "25, 5", "3, 6", "3 7, 5 8", "23 27, 25 28", "3 17 25, 6 12 22"})
    void shouldRepairEachOtherIfTheyAreDamagedInDifferentPlaces(String one, String other) throws IOException {
        for (boolean isRestarted : new boolean[] {false, true}) {
            givenTwoDamagedNodes(one, other);
            if (isRestarted) {
                first.restartAndFindTheDamage();
                second.restartAndFindTheDamage();
            }

            first.repair();
            first.assertWhole();
            second.repair();
            second.assertWhole();
        }
    }

    /** Each node calls the other during its own repair. */
    @Test
    void shouldRepairEachOtherAtTheSameTime() throws IOException {
        givenTwoDamagedNodes("3", "6");
        CyclicBarrier both = new CyclicBarrier(2);
        first.answered = () -> await(both);
        second.answered = () -> await(both);

        CompletableFuture<Void> repair = CompletableFuture.runAsync(first::repair, Thread.ofPlatform()::start);
        CompletableFuture<Void> otherRepair = CompletableFuture.runAsync(second::repair, Thread.ofPlatform()::start);

        assertThat(repair).succeedsWithin(30, SECONDS);
        assertThat(otherRepair).succeedsWithin(30, SECONDS);
        first.assertWhole();
        second.assertWhole();
    }

    private static void await(CyclicBarrier both) {
        try {
            both.await(20, SECONDS);
        } catch (Exception e) {
            throw new AssertionError("the other node is not in a repair", e);
        }
    }

    @Test
    void shouldChangeNoFileIfBothAreDamagedInTheSamePlace() throws IOException {
        givenTwoDamagedNodes("15", "15");
        String segment = "00000000000000000010.log";
        List<byte[]> files = List.of(first.disk.content(segment), second.disk.content(segment));

        first.repair();
        second.repair();

        assertThat(first.storage.failure()).isPresent();
        assertThat(second.storage.failure()).isPresent();
        assertThat(first.disk.content(segment)).isEqualTo(files.get(0));
        assertThat(second.disk.content(segment)).isEqualTo(files.get(1));
        reachable.add(new Node(3, ENTRIES));
        first.repair();
        second.repair();

        first.assertWhole();
        second.assertWhole();
    }

    private void givenTwoDamagedNodes(String one, String other) throws IOException {
        reachable.clear();
        first = new Node(1, ENTRIES);
        second = new Node(2, ENTRIES);
        first.damage(one);
        second.damage(other);
        reachable.addAll(List.of(first, second));
    }

    @Test
    void shouldSendOnlyIntactCommittedEntriesOfTheSameLog() throws IOException {
        Node node = new Node(1, 18);
        node.damage("5");

        assertThat(node.committed(LOG_ID, 0, 0)).isEqualTo(MESSAGES.subList(0, 5));
        assertThat(node.committed(LOG_ID, 10, 1)).isEqualTo(MESSAGES.subList(10, 18));
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> node.committed(LOG_ID, 5, 1),
                () -> node.committed(LOG_ID, 18, 1),
                () -> node.committed(LOG_ID, 10, 2),
                () -> node.committed(OTHER_LOG, 10, 1),
                () -> node.replica.read(10, 1, 10_000))) {
            assertThatThrownBy(call).isInstanceOf(StorageException.class);
        }
    }
}
