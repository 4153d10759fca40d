package io.replicatedlog.api.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.SampleReads;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.ManualTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventStreamTest {

    private static final long HOUR_MS = 3_600_000;

    private final Log log = new InMemoryLog(1_000_000);
    private final SampleReads node = new SampleReads(log);
    private final WaitingReaders readers = node.readers;
    private final ByteArrayOutputStream client = new ByteArrayOutputStream();
    private final AtomicInteger ends = new AtomicInteger();

    private final ManualTime time = new ManualTime();
    private boolean isLed = true;
    private long lastContactMs = time.nowMs();

    @Test
    void shouldSendTheEndOfAnEmptyLogAtOnce() {
        open(0, HOUR_MS, client);

        assertThat(received()).isEqualTo(hello(0, 0));
        assertThat(ends).hasValue(0);
    }

    @Test
    void shouldSendStoredAndNewEntries() {
        append("a", "b");
        open(1, HOUR_MS, client);
        append("c");

        assertThat(received()).isEqualTo(hello(2, 1) + entry(1, "b") + entry(2, "c"));
    }

    @Test
    void shouldSendACutToAReaderBehindTheEndOfTheLog() {
        append("a", "b");
        node.isPrimary = true;

        open(1_000, HOUR_MS, client);
        append("c");

        assertThat(received()).isEqualTo(hello(2, 1_000) + "event: cut\nid: 1\ndata: {\"end\":2}\n\n" + entry(2, "c"));
    }

    @Test
    void shouldLetAReaderWaitIfThisNodeMayBeBehind() {
        append("a");

        open(2, HOUR_MS, client);
        append("b");
        append("c");

        assertThat(received()).isEqualTo(hello(1, 2) + entry(2, "c"));
    }

    @Test
    void shouldEndAtTheDeadlineOfTheClient() {
        open(0, 50, client);

        node.time.advance(49);
        assertThat(ends).hasValue(0);
        node.time.advance(1);
        assertThat(ends).hasValue(1);
        append("not for this client");
        assertThat(received()).doesNotContain("entry");
        assertThat(readers.size()).isZero();
    }

    @Test
    void shouldEndOnceIfTheNodeStopsOrTheClientHasGone() {
        open(0, HOUR_MS, client);
        readers.close();
        assertThat(ends).hasValue(1);

        open(0, HOUR_MS, new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        });
        assertThat(ends).hasValue(2);
    }

    /** @param isolatedBefore whether the node was isolated long before the stream started */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAfterTheStoredEntriesOnceTheNodeIsIsolatedForLong(boolean isolatedBefore) {
        isLed = !isolatedBefore;
        time.advance(HOUR_MS);
        openUntil(0, time, Long.MAX_VALUE, client);
        isLed = false;
        append("a");
        time.advance(9_999);
        append("b");
        assertThat(ends).hasValue(0);

        time.advance(1);
        append("c");

        assertThat(ends).hasValue(1);
        assertThat(received()).endsWith(entry(0, "a") + entry(1, "b") + entry(2, "c"));
        assertThat(readers.size()).as("readers that wait").isZero();
    }

    @Test
    void shouldEndTenSecondsAfterTheLastContactAlthoughThePrimaryNoticesLater() {
        open(0, HOUR_MS, client);
        node.time.advance(1_234);
        lastContactMs = node.time.nowMs();
        node.time.advance(7_500);
        isLed = false;

        node.time.advance(2_499);
        assertThat(ends).hasValue(0);
        node.time.advance(1);
        assertThat(ends).hasValue(1);
    }

    @Test
    void shouldContinueWhileTheNodeHasAPrimaryWhoseHeartbeatsAreRare() {
        open(0, HOUR_MS, client);

        node.time.advance(60_000);

        assertThat(ends).hasValue(0);
    }

    @Test
    void shouldContinueIfTheNodeWasIsolatedBriefly() {
        openUntil(0, time, Long.MAX_VALUE, client);
        for (int i = 0; i < 3; i++) {
            isLed = false;
            append("cut off");
            time.advance(9_000);
            isLed = true;
            append("led");
            time.advance(9_000);
            lastContactMs = time.nowMs();
        }

        assertThat(ends).hasValue(0);
    }

    private void open(long first, long forMs, OutputStream out) {
        openUntil(first, node.time, node.time.nowMs() + forMs, out);
    }

    private void openUntil(long first, Clock clock, long untilMs, OutputStream out) {
        Cursor cursor = node.reads.follow(node.wholeLog, first);
        EventStream.Node state = new EventStream.Node(readers::isClosed, () -> isLed, () -> lastContactMs);
        new EventStream(
                        cursor,
                        () -> new ReadFormat.Events(false, EventId.Format.PLAIN),
                        state,
                        clock,
                        untilMs,
                        new EventStream.Client(out, () -> {}),
                        Runnable::run,
                        ends::incrementAndGet)
                .run();
    }

    private void append(String... messages) {
        log.append(SampleRecords.records(log.end(), 1, messages));
        readers.moved();
    }

    private String received() {
        return client.toString(UTF_8);
    }

    private static String hello(long end, long next) {
        return "retry: 1000\n: end " + end + "\n\nevent: position\nid: " + (next - 1) + "\ndata: {\"next\":" + next
                + "}\n\n";
    }

    private static String entry(long offset, String message) {
        return "event: entry\nid: " + offset + "\ndata: {\"offset\":" + offset + ",\"epoch\":1,\"timestamp\":"
                + (1_000 + offset) + ",\"message\":\"" + message + "\"}\n\n";
    }
}
