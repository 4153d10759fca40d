package io.replicatedlog.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.time.ManualTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AppendEndsTest {

    private final Log log = new InMemoryLog(1 << 30);

    @Test
    void shouldReadOnlyTheLastEntriesOfLargeAppendsAndOfTheRange() {
        List.of(500, 100, 300).forEach(entries -> append("", entries));

        assertThat(AppendEnds.next(log, 7, 610)).allMatch(one -> one.count() == 1);
        assertThat(AppendEnds.next(log, 7, 610)).map(Records::first).containsExactly(499L, 599L, 609L);
    }

    @Test
    void shouldReadAPageIfAnAppendIsSmall() {
        List.of(500, 1, 300).forEach(entries -> append("", entries));

        assertThat(AppendEnds.next(log, 0, 801)).map(Records::count).containsExactly(801);
    }

    @Test
    void shouldReadNothingBeyondTheLog() {
        assertThat(AppendEnds.next(log, 0, 500)).isEmpty();
    }

    @Test
    void shouldLetTheIndexFindTheLastUseOfEveryKey() {
        KeyIndex index = new KeyIndex(
                new KeyIndex.Source(log, log::end, () -> Optional.of(new UUID(1, 1)), () -> 0),
                new MemoryStore(),
                new KeyLimits(16, 1_000),
                new ManualTime());
        Map<Long, Long> lastUses = new HashMap<>();
        Seeds.each(20, random -> {
            for (int i = 0; i < 30; i++) {
                String key = "key-" + random.nextInt(100);
                append(key, 1 + random.nextInt(900));
                lastUses.put(Entry.keyHash(key), log.end() - 1);
            }

            while (index.end() < log.end()) {
                index.extend(index.end() + 1 + random.nextInt(20_000));
            }

            lastUses.forEach((hash, last) ->
                    assertThat(index.find(hash).orElseThrow().use()).isEqualTo(new KeyUse(hash, last)));
        });
    }

    private void append(String key, int entries) {
        log.append(1, 0, RecordFormat.label(key, ""), Collections.nCopies(entries, new byte[1]));
    }
}
