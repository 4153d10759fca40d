package io.replicatedlog.idempotency;

import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.storage.Note;
import io.replicatedlog.streams.FaultyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The keys against a plain map, through merges, trims, a full disk, and crashes that lose or damage the index. */
class KeyModelTest {

    private static final long AGE_MS = 100_000;

    private Log log = new InMemoryLog(100_000_000);
    private final FaultyStore store = new FaultyStore();
    private final IdentityStore identity = IdentityStore.inMemory(NODE);
    private final Map<String, Long> offsets = new HashMap<>();
    private final Note measured = Note.inMemory();
    private SamplePrimary node;
    private Epoch epoch = new Epoch(LOG_ID, 0);

    static LongStream seeds() {
        return LongStream.range(Seeds.FIRST, Seeds.FIRST + Seeds.of(30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldStoreEachKeyOnce(long seed) {
        Random random = new Random(seed);
        restart(1 + random.nextInt(4));
        for (int step = 0; step < 1_500; step++) {
            switch (random.nextInt(150)) {
                case 0, 1 -> {
                    store.loseLastWrites(random.nextInt(12));
                    restart(random.nextInt(5) == 0 ? 600 : 1 + random.nextInt(4));
                }
                case 2 -> {
                    store.damage();
                    restart(2);
                }
                case 3 -> store.setFull(random.nextInt(4) == 0);
                case 4 -> trim(Math.min(node.committed.get(), log.start() + random.nextInt(30)));
                case 5, 6, 7 -> {
                    node.time.advance(1_000);
                    node.primary.followKeys();
                }
                default -> append("key" + random.nextInt(2 * step + 1), random.nextInt(3) > 0);
            }
        }
        Map.copyOf(offsets).keySet().forEach(key -> append(key, false));
    }

    @Test
    void shouldHoldFewRunsAndDeleteThemWhenTheirKeysExpire() {
        restart(1);
        for (int i = 0; i < 2_000; i++) {
            append("key" + i, true);
            node.primary.followKeys();
        }
        assertThat(SavedKeys.decode(store.get("s")).orElseThrow().runs())
                .as("2,000 is 133100 in base 4")
                .hasSize(8);

        node.time.advance(AGE_MS + 1);
        node.primary.followKeys();

        assertThat(store.scan("", "z", 10)).containsOnlyKeys("s");
    }

    @Test
    void shouldContinueTheAgeOfSavedKeysAfterARestart() {
        restart(1);
        append("old", true);
        node.time.advance(AGE_MS / 2);
        append("young", true);
        node.primary.followKeys();

        restart(1);
        append("old", true);
        node.time.advance(AGE_MS / 2 + 1);

        offsets.remove("old");
        append("old", true);
        append("young", true);
    }

    @Test
    void shouldFindTheKeysOfTrimmedEntriesThatHaveComeBack() {
        restart(1);
        List.of("a", "b", "c").forEach(key -> {
            append(key, true);
            node.primary.followKeys();
        });
        Log copy = new InMemoryLog(100_000_000);
        copy.append(log.read(0, 3, Integer.MAX_VALUE));
        log.trim(2);
        node.primary.followKeys();

        log = copy;
        restart(1);

        append("a", true);
    }

    private void restart(int inMemory) {
        if (node != null) {
            node.ages.store();
        }
        node = new SamplePrimary(log, identity, store, new KeyLimits(inMemory, AGE_MS), 10, measured);
        epoch = new Epoch(LOG_ID, epoch.number() + 1);
        node.establish(epoch);
    }

    private void trim(long start) {
        log.trim(start);
        offsets.values().removeIf(offset -> offset < start);
    }

    private void append(String key, boolean commits) {
        long expected = offsets.computeIfAbsent(key, any -> log.end());

        assertThat(node.append(keyed(key, 1, "message")).join().offset())
                .as(key)
                .isEqualTo(expected);
        if (commits) {
            node.acknowledge(1, epoch, log.end());
        }
    }
}
