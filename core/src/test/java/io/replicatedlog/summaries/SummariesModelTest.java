package io.replicatedlog.summaries;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.search.EntryFilter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random reads are the same with and without summaries, through erasures, trims, crashes, damage, a full disk and a rolled-back log. */
class SummariesModelTest extends SummarizedNode {

    private static final int STEPS = 60;
    private static final int READS = 25;
    private static final List<String> STREAMS =
            List.of("a:u-1", "a:u-1", "a:u-1", "a:u-2", "a:v-1", "ab:u-1", "b:u-1", "c", "c", "cc-1", "");
    private static final List<String> PREFIXES =
            List.of("", "a", "a:", "a:u", "a:u-", "a:u-1", "a:v-", "b:", "c", "x:");
    private static final List<String> ERASED = List.of("a:u-1", "a:u-2", "c", "a:*", "a:v-*", "b*", "c*");

    private Random random;
    private SimulatedDisk snapshot;

    static LongStream seeds() {
        return LongStream.range(Seeds.FIRST, Seeds.FIRST + Seeds.of(40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNeverChangeARead(long seed) throws IOException {
        random = new Random(seed);
        summaryLimits = new SummaryLimits(1 + random.nextInt(4), 1 + random.nextInt(6), 20 + random.nextInt(100));
        settings.put("replicatedlog.erase-period-ms", "8000");
        settings.put("replicatedlog.segment-bytes", "4096");
        start();
        snapshot = files.copy();
        for (int step = 0; step < STEPS; step++) {
            step();
            time.advance(random.nextInt(2_000));
            for (int read = 0; read < READS; read++) {
                compare();
            }
        }

        files.heal();
        files.reserve(0);
        time.advance(120_000);
        node.streams().matching(where("id=0")).page(log().start(), 1_000, Long.MAX_VALUE);
        assertThat(node.erasing().pending()).isZero();
        assertThat(missing()).isLessThan(summaryLimits.blockEntries());
        assertSummariesAreExact();
    }

    private void step() {
        switch (random.nextInt(20)) {
            case 0, 1 -> unlessRejected(() -> erase(any(ERASED)));
            case 2 ->
                unlessRejected(() -> finish(
                        node.erasures().ofEntry(anyOffset(), false, one -> {}).append(CAUSE)));
            case 3 -> unlessRejected(() -> trim(Math.min(anyOffset(), log().start() + 12)));
            case 4 -> crash();
            case 5 -> damage();
            case 6 -> fillTheDisk();
            case 7 -> snapshot = files.copy();
            case 8 -> rollBackAllButTheSummaries();
            default -> appendSome();
        }
    }

    private void unlessRejected(Runnable request) {
        try {
            request.run();
        } catch (RequestRefusedException nothingToErase) {
            appendSome();
        }
    }

    private void appendSome() {
        List<String> streams =
                Stream.generate(() -> any(STREAMS)).limit(1 + random.nextInt(8)).toList();
        appendAll(streams, streams.stream().map(stream -> message()).toList());
    }

    private String message() {
        return random.nextInt(10) == 0
                ? "no JSON"
                : "{\"id\":%d,\"type\":\"t%d\"}".formatted(random.nextInt(40), random.nextInt(3));
    }

    /** In the middle of whatever the node writes next. */
    private void crash() {
        files.failAfter(random.nextInt(4));
        time.advance(random.nextInt(9_000));
        files.crash(random);
        start();
    }

    /** Each page is read at once, because the last check reads them all. */
    private void damage() {
        if (!summaryFiles().isEmpty()) {
            String name = any(summaryFiles());
            int size = files.content(name).length;
            switch (random.nextInt(3)) {
                case 0 -> files.flip(name, random.nextInt(8 * SectionFormat.HEADER_BYTES, 8 * size));
                case 1 -> files.shorten(name, random.nextInt(size));
                default -> files.remove(name);
            }
            for (int type = 0; type < 3; type++) {
                compare(node.streams().matching(where("type=t" + type)));
            }
            summaries().sections.values().forEach(this::readWhole);
        }
    }

    private void readWhole(Section section) {
        try {
            section.blocks();
        } catch (IOException e) {
            summaries().drop(section, e);
        }
    }

    /** Leaves room for entries, but not for the files of summaries. */
    private void fillTheDisk() {
        files.reserve(0);
        files.reserve(random.nextBoolean() ? 0 : files.usableBytes() - (1 << 20));
    }

    private void rollBackAllButTheSummaries() {
        SimulatedDisk earlier = snapshot.copy();
        summaryFiles().forEach(name -> earlier.put(name, files.content(name)));
        files = earlier;
        build();
        node.start();
        time.advance(900); // before the summaries are loaded, the log grows with other entries
        for (int i = random.nextInt(6); i > 0; i--) {
            appendSome();
        }
    }

    private void compare() {
        EntryFilter filter = switch (random.nextInt(6)) {
            case 0 -> EntryFilter.NONE;
            case 1 -> where("type=t" + random.nextInt(4), "id=" + random.nextInt(40));
            case 2 -> EntryFilter.of(List.of(), List.of("t1"), Optional.of(any(List.of("shop", "alice"))), false);
            default -> where("id=" + random.nextInt(45));
        };
        EntrySource source = switch (random.nextInt(4)) {
            case 0 -> node.streams().matching(filter);
            case 1 -> node.streams().named(any(List.of("a:u-1", "c")), filter);
            default -> node.streams().withPrefix(any(PREFIXES), filter);
        };
        source = random.nextInt(4) == 0 ? source.withErased() : source;
        compare(random.nextInt(4) == 0 ? source.withErasures() : source);
    }

    private void compare(EntrySource source) {
        long from = random.nextBoolean() ? log().start() : anyOffset() - 1;
        long highest = random.nextBoolean() ? Long.MAX_VALUE : anyOffset();
        int most = random.nextBoolean() ? 1_000 : 1 + random.nextInt(4);
        assertSame(() -> source.page(Math.max(0, from), most, Long.MAX_VALUE));
        assertSame(() -> {
            NewestFirst page = node.logReads().readNewest(source, highest, most, TimeRange.ALL);
            List<Long> offsets = page.entries().stream().map(Entry::offset).toList();
            return List.of(offsets, page.before(), page.hasMore(), page.lacksErased(), page.isTrimmed());
        });
    }

    private void assertSame(Supplier<?> read) {
        Supplier<?> outcome = () -> {
            try {
                return read.get();
            } catch (TrimmedException e) {
                return e.getMessage();
            }
        };
        assertThat(outcome.get()).isEqualTo(withoutSummaries(outcome));
    }

    private long anyOffset() {
        return random.nextLong(log().start(), log().end() + 1);
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
