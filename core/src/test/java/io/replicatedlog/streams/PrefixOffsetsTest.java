package io.replicatedlog.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.WaitingReaders;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reads of a prefix whose entries lie far apart, in a log without summaries. */
class PrefixOffsetsTest {

    private static final int ENTRIES = 20_000;
    private static final int APART = 50;
    private static final byte[] LARGE = "x".repeat(1_000).getBytes(UTF_8);

    private final Log log = new InMemoryLog(1 << 30);
    private final FaultyStore store = new FaultyStore();
    private final WaitingReaders readers = new WaitingReaders(1, level -> log.end(), Runnable::run);
    private NamedStreams streams = SampleStreams.of(observed(), readers, store);

    private long readEntries;

    /** Runs once, before the next read of a single entry. */
    private Runnable meanwhile = () -> {};

    private Log observed() {
        return (Log) Proxy.newProxyInstance(
                Thread.currentThread().getContextClassLoader(), new Class<?>[] {Log.class}, (proxy, method, values) -> {
                    try {
                        Object result = method.invoke(log, values);
                        if (result instanceof Records records) {
                            observe(records);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void observe(Records records) {
        readEntries += records.count();
        if (records.count() == 1) {
            Runnable once = meanwhile;
            meanwhile = () -> {};
            once.run();
        }
    }

    @Test
    void shouldReadLittleMoreThanTheEntriesOfThePrefix() {
        fillWithStreams(3);
        streams.follow();
        readEntries = 0;

        assertThat(offsets(1_000)).isEqualTo(ours());
        assertThat(readEntries).isLessThan(ENTRIES / 10);
    }

    @Test
    void shouldScanIfThePrefixHasMoreStreamsThanThePageHasRoom() {
        fillWithStreams(ENTRIES);
        streams.follow();
        readEntries = 0;

        assertThat(offsets(100)).isEqualTo(ours());
        assertThat(readEntries).isGreaterThanOrEqualTo(ENTRIES);
    }

    @Test
    void shouldScanWhileTheIndexIsBuilt() {
        streams = SampleStreams.of(observed(), readers, store, new IndexLimits(128, 100, 2, 100, 0));
        fillWithStreams(3);

        assertThat(offsets(1_000)).isEqualTo(ours());
        assertThat(streams.isIndexBuilding()).isTrue();
    }

    @Test
    void shouldScanTheRestOnceTheIndexFails() {
        fillWithStreams(3);
        streams.follow();
        meanwhile = () -> store.setUnreadable(true);

        assertThat(offsets(1_000)).isEqualTo(ours());
        assertThat(store.failedCalls()).isPositive();
    }

    @Test
    void shouldNotSkipEntriesThatAreTrimmedMeanwhile() {
        fillWithStreams(3);
        streams.follow();
        meanwhile = () -> {
            log.trim(ENTRIES - 1);
            streams.forgetTrimmed();
        };

        assertThatThrownBy(() -> offsets(1_000)).isInstanceOf(TrimmedException.class);
    }

    @Test
    void shouldFindEveryEntryOfBurstsAndGaps() {
        List<String> names = List.of("a:", "a:1", "a:10", "a:2", "a", "a;", "");
        streams = SampleStreams.of(observed(), readers, store, new IndexLimits(5, 7, ENTRIES, 100, 0));
        Seeds.each(20, random -> {
            log.trim(log.end());
            List<Long> expected = new ArrayList<>();
            for (int burst = 0; burst < 12; burst++) {
                for (int gap = random.nextInt(1_000); gap > 0; gap--) {
                    append("b:1");
                }
                for (int i = random.nextInt(burst % 4 == 3 ? 400 : 6); i > 0; i--) {
                    String name = names.get(random.nextInt(names.size()));
                    long offset = append(name);
                    if (name.startsWith("a:")) {
                        expected.add(offset);
                    }
                }
            }

            assertThat(offsets(5 + random.nextInt(200))).isEqualTo(expected);
        });
    }

    private void fillWithStreams(int count) {
        IntFunction<String> nameAt = i -> i % APART == 0 ? "a:" + i % count : "b:" + i % 7;
        for (int i = 0; i < ENTRIES; i++) {
            append(nameAt.apply(i));
        }
    }

    private long append(String name) {
        return log.append(1, 0, RecordFormat.label("", name), List.of(LARGE));
    }

    private static List<Long> ours() {
        return LongStream.range(0, ENTRIES / APART).mapToObj(i -> i * APART).toList();
    }

    private List<Long> offsets(int mostInPage) {
        List<Long> all = new ArrayList<>();
        for (long next = log.start(); next < log.end(); ) {
            EntrySource.Page page = streams.withPrefix("a:").page(next, mostInPage, Long.MAX_VALUE);
            page.entries().stream().map(Entry::offset).forEach(all::add);
            next = page.next();
        }
        return all;
    }
}
