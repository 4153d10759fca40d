package io.replicatedlog.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SegmentedLog;
import io.replicatedlog.log.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Compares the index with a plain list of all committed entries. Meanwhile the log grows, is cut, trimmed, replaced and opened again, and
 * files of the index are damaged.
 */
class StreamIndexTest {

    private static final int STREAMS = 6;

    /** One node: its log, its index, and what the index must say. */
    private static final class Model {
        private final Random random;
        private final Optional<SimulatedDisk> disk;
        private final Log log;
        private final List<String> arrived = new ArrayList<>();

        /** The streams of all entries by offset, also of trimmed ones. */
        private final TreeMap<Long, String> entries = new TreeMap<>();

        private UUID id = new UUID(1, 1);
        private long epoch = 1;
        private long committed;

        private StreamIndex index;

        private Model(Random random, boolean isInFiles) throws IOException {
            this.random = random;
            this.disk = isInFiles ? Optional.of(new SimulatedDisk()) : Optional.empty();
            this.log = isInFiles
                    ? new SegmentedLog(disk.get(), new SegmentedLog.Limits(4096, 0))
                    : new InMemoryLog(1 << 20);
            open();
        }

        private void open() {
            index = new StreamIndex(
                    log,
                    () -> committed,
                    () -> Optional.of(id),
                    disk.map(files -> files),
                    new StreamIndex.Limits(1_000, 20),
                    (name, offset) -> arrived.add(offset + name));
        }

        private void step() {
            switch (random.nextInt(13)) {
                case 0 -> truncate();
                case 1 -> log.trim(log.start() + random.nextLong(Math.min(committed, log.durable()) - log.start() + 1));
                case 2 -> restart();
                case 3 -> replaceSometimes();
                case 4, 5 -> {
                    log.force();
                    committed = committed + random.nextLong(log.end() - committed + 1);
                }
                case 6 -> disk.ifPresent(this::damageSometimes);
                default -> append();
            }
            if (random.nextBoolean()) {
                check();
            }
        }

        private void append() {
            List<byte[]> labels = new ArrayList<>();
            List<byte[]> messages = new ArrayList<>();
            for (int count = 1 + random.nextInt(9); count > 0; count--) {
                String name = random.nextInt(4) == 0 ? "" : "s" + random.nextInt(STREAMS);
                entries.put(log.end() + labels.size(), name);
                labels.add(RecordFormat.label(random.nextBoolean() ? "key" : "", name));
                messages.add("message".getBytes(UTF_8));
            }
            log.append(epoch, 0, labels, messages);
        }

        private void truncate() {
            log.truncate(committed);
            entries.tailMap(committed).clear();
            epoch++;
        }

        private void restart() {
            disk.ifPresent(files -> {
                index.close();
                damageSometimes(files);
                open();
            });
        }

        private void damageSometimes(SimulatedDisk files) {
            List<String> parts = files.list().stream()
                    .filter(name -> name.endsWith("streams"))
                    .toList();
            if (!parts.isEmpty() && random.nextInt(3) == 0) {
                String part = parts.get(random.nextInt(parts.size()));
                files.flip(part, random.nextInt(Byte.SIZE * files.content(part).length));
            }
        }

        private void replaceSometimes() {
            if (random.nextInt(5) == 0) {
                log.clear();
                entries.clear();
                committed = 0;
                epoch++;
                id = new UUID(1, epoch);
                assertThat(index.end()).as("no entry of the new log is known").isNotPositive();
            }
        }

        private void check() {
            assertThat(index.extend()).isEqualTo(committed);
            long start = log.start();
            for (int i = 0; i < STREAMS; i++) {
                String name = "s" + i;
                TreeSet<Long> all = new TreeSet<>();
                entries.headMap(committed).forEach((offset, stream) -> {
                    if (stream.equals(name)) {
                        all.add(offset);
                    }
                });
                long from = random.nextLong(committed + 1);
                int most = 1 + random.nextInt(10);
                assertThat(index.between(name, Math.max(from, start), committed, most))
                        .as("%s from %d", name, from)
                        .containsExactly(all.tailSet(Math.max(from, start)).stream()
                                .limit(most)
                                .toArray(Long[]::new));
                if (!all.tailSet(start).isEmpty()) {
                    assertThat(index.last(name)).isEqualTo(all.last());
                } else {
                    assertThat(index.last(name))
                            .as("not too low")
                            .isGreaterThanOrEqualTo(all.isEmpty() ? -1 : all.last());
                }
                boolean lacks = from < start && !all.subSet(from, start).isEmpty();
                boolean mayLack = index.mayLack(name, from);
                if (lacks || from >= index.knownFrom()) {
                    assertThat(mayLack)
                            .as("%s lacks entries from %d on", name, from)
                            .isEqualTo(lacks);
                }
            }
            assertThat(index.list("s", "", STREAMS)).isEqualTo(summaries(start));
        }

        private List<StreamSummary> summaries(long start) {
            TreeMap<String, StreamSummary> found = new TreeMap<>();
            entries.subMap(start, Math.max(start, committed)).forEach((offset, name) -> {
                if (!name.isEmpty()) {
                    found.merge(
                            name,
                            new StreamSummary(name, offset, offset),
                            (before, now) -> new StreamSummary(name, before.first(), offset));
                }
            });
            return List.copyOf(found.values());
        }
    }

    @Test
    void shouldKnowTheStreamsOfALogInFiles() {
        Seeds.each(300, random -> run(new Model(random, true)));
    }

    @Test
    void shouldKnowTheStreamsOfALogInMemory() {
        Seeds.each(300, random -> run(new Model(random, false)));
    }

    private static void run(Model model) {
        for (int i = 0; i < 100; i++) {
            model.step();
        }
        model.check();
    }
}
