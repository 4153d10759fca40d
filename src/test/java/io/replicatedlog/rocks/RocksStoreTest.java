package io.replicatedlog.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.streams.DamagedStoreException;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RocksStoreTest {

    @TempDir
    private Path data;

    private RocksStore store;

    @BeforeEach
    void open() {
        store = new RocksStore(data, RocksStore.Use.STREAMS);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void shouldAnswerLikeTheStoreInMemory() {
        MemoryStore expected = new MemoryStore();
        Seeds.each(5, random -> {
            for (int i = 0; i < 100; i++) {
                Map<String, byte[]> change = Map.of("k" + random.nextInt(50), new byte[random.nextInt(3)]);
                store.write(change);
                expected.write(change);
                String from = "k" + random.nextInt(50);
                String until = "k" + random.nextInt(50);

                assertThat(store.get(from)).isEqualTo(expected.get(from));
                assertThat(store.scan(from, until, 9).keySet())
                        .isEqualTo(expected.scan(from, until, 9).keySet());
            }
            close();
            open();
        });
    }

    @Test
    void shouldNotMistakeAMissingDirectoryForAFullDisk() {
        store = new RocksStore(data.resolve("moved"), RocksStore.Use.STREAMS);

        assertThatThrownBy(() -> store.write(Map.of("key", new byte[1])))
                .hasMessageContaining("the data directory is missing");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void shouldCreateNoFileBeforeTheFirstWriteAndDeleteOnlyIndexFiles() throws IOException {
        for (String name : List.of("streams", "00000000000000000000.streams", "identity", "00000000000000000000.log")) {
            Files.createFile(data.resolve(name));
        }

        store.clear();

        assertThat(store.get("key")).isNull();
        assertThat(store.scan("a", "z", 1)).isEmpty();
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("identity", "00000000000000000000.log");
    }

    @ParameterizedTest
    @CsvSource({".sst,false", ".sst,true", "MANIFEST,false", "MANIFEST,true", "CURRENT,false", "CURRENT,true"})
    void shouldReportADamagedOrMissingFile(String name, boolean isDeleted) throws IOException {
        store.write(values(new byte[20]));
        store.compact();
        close();
        Path file = files().stream()
                .filter(one -> one.getFileName().toString().contains(name))
                .findAny()
                .orElseThrow();
        byte[] content = Files.readAllBytes(file);
        content[content.length / 3] ^= 1;
        Files.write(file, content);
        if (isDeleted) {
            Files.delete(file);
        }
        open();

        assertThatThrownBy(() -> store.scan("", "z", Integer.MAX_VALUE)).isInstanceOf(DamagedStoreException.class);
        store.clear();
        store.write(Map.of("new", new byte[1]));
        assertThat(store.scan("", "z", 9)).containsOnlyKeys("new");
    }

    @Test
    void shouldFreeTheSpaceOfDeletedKeys() throws IOException {
        store.write(values(new byte[20]));
        store.compact();
        long before = bytes();

        store.write(values(new byte[0]));
        store.compact();

        assertThat(bytes()).isLessThan(before / 5);
    }

    /** The store checks the free space first, but this one write is larger than all of it. */
    @Test
    @Tag("exhaustive")
    void shouldKeepItsContentIfAWriteFillsTheDisk() {
        String disk = data.toString();
        assumeTrue(
                Command.succeeds("mount", "-t", "tmpfs", "-o", "size=70m", "replicated-log-test", disk),
                "a file system can be mounted");
        try {
            store.write(Map.of("before", new byte[1]));

            assertThatThrownBy(() -> store.write(values(new byte[8_000])))
                    .isInstanceOf(StorageException.class)
                    .hasStackTraceContaining("No space left on device");

            assertThat(store.scan("", "z", 9)).containsOnlyKeys("before");
            Command.run("mount", "-o", "remount,size=200m", disk);
            store.write(Map.of("after", new byte[1]));
            assertThat(store.scan("", "z", 9)).containsOnlyKeys("after", "before");
        } finally {
            close();
            Command.run("umount", disk);
        }
    }

    private static Map<String, byte[]> values(byte[] value) {
        Random random = new Random(1);
        Map<String, byte[]> values = new HashMap<>();
        while (values.size() < 10_000) {
            values.put(new UUID(random.nextLong(), random.nextLong()).toString(), value);
        }
        return values;
    }

    private long bytes() throws IOException {
        return files().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("stream-index"))) {
            return files.toList();
        }
    }
}
