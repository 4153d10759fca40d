package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.rocks.RocksStore;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A node continues with a release's indexes, summary and measured ages, under the settings of the recording. */
@ParameterizedClass
@EnumSource(value = Release.class, from = "WITH_SUMMARIES")
class StoredIndexesTest extends LoneNode {

    private static final long START = 262_000;

    private final List<SortedStore> stores = new ArrayList<>();
    private final List<RocksStore.Use> rebuilt = new ArrayList<>();

    @TempDir
    private Path directory;

    @Parameter
    private Release release;

    @Override
    protected Disk disk() throws IOException {
        return new DirectoryDisk(directory);
    }

    @Override
    protected SortedStore streamStore() {
        return store(RocksStore.Use.STREAMS);
    }

    @Override
    protected SortedStore keyStore() {
        return store(RocksStore.Use.KEYS);
    }

    private SortedStore store(RocksStore.Use use) {
        SortedStore store = new RocksStore(directory, use);
        stores.add(store);
        return (SortedStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SortedStore.class}, (proxy, method, arguments) -> {
                    if ("clear".equals(method.getName())) {
                        rebuilt.add(use);
                    }
                    return method.invoke(store, arguments);
                });
    }

    @AfterEach
    void close() throws IOException {
        stores.forEach(SortedStore::close);
        node.storage().close();
    }

    @BeforeEach
    void open() throws IOException {
        RecordedData data = new RecordedData(release);
        data.copy(RecordedData.INDEXED, directory);
        settings.put("replicatedlog.nodes", data.url(RecordedData.INDEXED));
        settings.put("replicatedlog.advertised-url", data.url(RecordedData.INDEXED));
        settings.put("replicatedlog.retention", "12h");
        settings.put("replicatedlog.expire", "cart-*=10h");
        time = new ManualTime();
        time.setWallClock(
                Long.parseLong(data.entries(RecordedData.INDEXED).getLast().split(" ")[2]) + 600_000);
        start();
    }

    @Test
    void shouldFindEachEntryThatIsNotErased() {
        for (int number = 1; number <= 150; number++) {
            EntryFilter filter = EntryFilter.of(List.of("n=" + number), List.of(), Optional.empty(), false);

            assertThat(node.streams()
                            .matching(filter)
                            .page(START, 1_000, Long.MAX_VALUE)
                            .entries())
                    .map(Entry::offset)
                    .isEqualTo(number % 3 == 0 ? List.of() : List.of(START + number - 1));
        }
    }

    @Test
    void shouldKnowKeysAndStreamsWithoutARebuild() {
        assertThat(append("item-1", List.of("item-1"), List.of("{\"n\":1}"), Map.of()))
                .isEqualTo(START);
        assertThat(messages("item-1")).hasSize(50);
        assertThat(rebuilt).isEmpty();
    }

    /** The first 151 entries were measured for a little over four minutes, and the erasure behind them is newer. */
    @Test
    void shouldContinueWithTheMeasuredAges() {
        assertThat(node.ages().olderThan(240_000)).isEqualTo(START + 151);
        assertThat(node.ages().olderThan(280_000)).isLessThan(START);
    }

    @Test
    void shouldDeleteNothingThatIsYoungerThanItsAge() {
        time.advance(120_000);

        assertThat(node.storage().log().start()).isEqualTo(START);
        assertThat(messages("cart-1")).containsExactly("not expired");
    }
}
