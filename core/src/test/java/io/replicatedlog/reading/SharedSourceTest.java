package io.replicatedlog.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.search.EntryFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of twelve large messages and a small one, which is read within a budget of heap. */
class SharedSourceTest {

    private static final int LARGE = 12;
    private static final int MESSAGE_BYTES = 1 << 20;

    private final InMemoryLog log = new InMemoryLog(64 << 20);
    private final SampleReads node = new SampleReads(log);
    private final HeapBudget budget = new HeapBudget(1 << 30);
    private final HeapBudget.Lease others = budget.lease("others");
    private final Turns fewTurns = new Turns(1, node.time);

    SharedSourceTest() {
        byte[] large = "x".repeat(MESSAGE_BYTES).getBytes(UTF_8);
        for (int i = 0; i < LARGE; i++) {
            log.append(1, 0, RecordFormat.label("", "s"), List.of(large));
        }
        node.commit(1, "s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "prefix", "stream", "search"})
    void shouldReadTheSameAsWithoutABudget(String kind) throws IOException {
        for (boolean isPage : List.of(true, false)) {
            for (long limit : List.of(1L, 5L, 1_000L)) {
                assertThat(offsets(shared(kind), 0, limit, isPage)).isEqualTo(offsets(source(kind), 0, limit, isPage));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "prefix", "stream", "search"})
    void shouldCountEveryEntryThatAResponseKeeps(String kind) {
        Excerpt page = node.read(shared(kind), new ReadRequest(0, 1_000, true, 0, TimeRange.ALL))
                .join();
        long forwards = budget.held();
        NewestFirst back = node.reads.readNewest(shared(kind), Long.MAX_VALUE, 1_000, TimeRange.ALL);

        assertThat(forwards).isGreaterThan((long) page.first().entries().size() * MESSAGE_BYTES);
        assertThat(budget.held() - forwards).isGreaterThan((long) back.entries().size() * MESSAGE_BYTES);
    }

    @Test
    void shouldRejectALargeReadButServeASmallOneWhileOthersHoldEverything() throws IOException {
        others.resize(budget.bytes());

        assertThatThrownBy(() -> offsets(shared("stream"), 0, 1, true))
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isInstanceOf(TooManyReadersException.class),
                        failure -> assertThat(failure).hasCauseInstanceOf(TooManyReadersException.class));
        assertThat(offsets(shared("stream"), LARGE, 1, true)).containsExactly((long) LARGE);
    }

    @Test
    void shouldWaitForRoomInsteadOfShorteningAPage() throws Exception {
        others.resize(budget.bytes() - 3 * MESSAGE_BYTES);
        FutureTask<List<Long>> read =
                startUntil(Thread.State.TIMED_WAITING, () -> offsets(shared("stream"), 0, 5, true));

        others.close();

        assertThat(read.get(1, TimeUnit.MINUTES)).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    @Timeout(60)
    void shouldQueueAndThenRejectOnlyTheNewReadsOfAnOwnerThatWaitsForRoom() throws Exception {
        others.resize(budget.bytes());
        FutureTask<Boolean> large = startUntil(
                Thread.State.TIMED_WAITING, () -> budget.lease("reader").resize(MESSAGE_BYTES, 60_000));
        ReadShare begun = share("reader");
        begun.begin(true);
        List<FutureTask<String>> queued = new ArrayList<>();

        fewTurns.take("a search", () -> true, () -> {
            while (queued.size() < ReadShare.MAX_QUEUED_WITHOUT_ROOM) {
                queued.add(startUntil(Thread.State.WAITING, () -> readLittle(share("reader"))));
            }
            assertThatThrownBy(() -> readLittle(share("reader"))).isInstanceOf(TooManyReadersException.class);
            assertThat(readLittle(share("another"))).isEqualTo("little");
            queued.add(startUntil(Thread.State.WAITING, () -> readLittle(begun)));
            others.close();
            return assertThat(readLittle(share("reader"))).isEqualTo("little");
        });

        assertThat(large.get()).isTrue();
        assertThat(queued).allSatisfy(read -> assertThat(read.get()).isEqualTo("little"));
    }

    @Test
    @Timeout(60)
    void shouldParseOnlyALongMessageInOneOfTheFewTurns() throws Exception {
        String longest = "x".repeat(ReadShare.SHORT_MESSAGE_CHARS);

        FutureTask<String> queued = fewTurns.take("a search", () -> true, () -> {
            assertThat(share("reader").parse(longest, () -> "short")).isEqualTo("short");
            return startUntil(Thread.State.WAITING, () -> share("reader").parse(longest + "x", () -> "long"));
        });

        assertThat(queued.get()).isEqualTo("long");
    }

    private String readLittle(ReadShare share) {
        return share.read(new Turns(1, node.time), () -> "little");
    }

    @Test
    @Timeout(15)
    void shouldFinishAResponseThatHasBegunWhateverOthersTake() throws IOException {
        SharedSource source = shared("log");
        Excerpt lines = node.read(source, new ReadRequest(0, 1_000, false, 0, TimeRange.ALL))
                .join();
        source.share().begin(true);
        List<Entry> entries = new ArrayList<>();

        lines.read(entry -> {
            entries.add(entry);
            others.resize(others.bytes() + budget.bytes() - budget.held());
        });

        assertThat(entries).hasSize(LARGE + 1);
    }

    @Test
    void shouldFinishALongScanForLittleWhileOthersHoldEverything() {
        others.resize(budget.bytes());
        ReadShare share = share("reader");

        String found = share.read(new Turns(1, node.time), () -> {
            node.time.advance(Turns.SLICE_MS);
            Turns.pass();
            share.holdPage(1_000);
            return "little";
        });

        assertThat(found).isEqualTo("little");
    }

    private SharedSource shared(String kind) {
        Turns turns = new Turns(1, node.time);
        return new SharedSource(source(kind), share("reader"), turns, turns);
    }

    private ReadShare share(String owner) {
        return new ReadShare(budget.lease(owner), fewTurns, () -> {});
    }

    /** Runs a task on a thread of its own, until that waits. */
    private static <T> FutureTask<T> startUntil(Thread.State waiting, Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        Thread thread = new Thread(result);
        thread.start();
        await().pollDelay(0, TimeUnit.SECONDS)
                .pollInterval(1, TimeUnit.MILLISECONDS)
                .until(() -> thread.getState() == waiting);
        return result;
    }

    private EntrySource source(String kind) {
        EntryFilter all = EntryFilter.of(List.of(), List.of(), Optional.empty(), false);
        return switch (kind) {
            case "log" -> node.wholeLog;
            case "prefix" -> node.streams.withPrefix("s", all);
            case "stream" -> node.streams.named("s", all);
            default -> node.streams.matching(EntryFilter.of(List.of(), List.of("x"), Optional.empty(), false));
        };
    }

    private List<Long> offsets(EntrySource source, long from, long limit, boolean isPage) throws IOException {
        List<Entry> entries = new ArrayList<>();
        node.read(source, new ReadRequest(from, limit, isPage, 0, TimeRange.ALL))
                .join()
                .read(entries::add);
        return entries.stream().map(Entry::offset).toList();
    }
}
