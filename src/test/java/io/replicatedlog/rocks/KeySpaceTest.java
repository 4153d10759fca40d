package io.replicatedlog.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.idempotency.KeyLimits;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.storage.Note;
import io.replicatedlog.time.ManualTime;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk space of idempotency keys, as the manual states it. {@code -Dkeys=8000000} tries more of them. */
@Tag("slow")
class KeySpaceTest {

    private static final int KEYS = Integer.getInteger("keys", 900_000);
    private static final int IN_MEMORY = 100_000;
    private static final long DAY_MS = 86_400_000;
    private static final long BYTES_PER_KEY = 30;

    /** RocksDB's own files, and its log of recent writes. */
    private static final long FIXED_BYTES = 10_000_000;

    private final Log log = new InMemoryLog(Long.MAX_VALUE);
    private final Optional<UUID> logId = Optional.of(new UUID(1, 1));
    private final ManualTime time = new ManualTime();
    private final MeasuredAges ages =
            new MeasuredAges(new MeasuredAges.Source(log, log::end, () -> logId), Note.inMemory(), List.of(), time);

    @TempDir
    private Path data;

    @Test
    void shouldFreeTheSpaceOfExpiredKeysWithoutARestart() {
        RocksStore store = new RocksStore(data, RocksStore.Use.KEYS);
        UsedKeys.Place place = new UsedKeys.Place(store, new KeyLimits(IN_MEMORY, DAY_MS), ages, Runnable::run);
        UsedKeys keys = new UsedKeys(log, log::end, () -> logId, place, time);
        try {
            while (log.end() < KEYS) {
                log.append(1, 0, ("key" + log.end()).getBytes(UTF_8), List.of(new byte[0]));
                if (log.end() % IN_MEMORY == 0) {
                    keys.follow();
                    assertThat(bytes()).isBetween(8 * log.end(), FIXED_BYTES + BYTES_PER_KEY * log.end());
                }
            }
            ages.observe();
            time.advance(DAY_MS);

            keys.follow();

            assertThat(bytes()).isLessThan(1_000_000);
        } finally {
            keys.close();
        }
    }

    private long bytes() {
        return Stream.of(data.resolve("key-index").toFile().listFiles())
                .mapToLong(File::length)
                .sum();
    }
}
