package io.replicatedlog.http;

import static io.replicatedlog.http.Requests.refuses;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.runtime.HeapBudget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BodyReaderTest {

    private static final int MAX_BYTES = 100_000;
    private static final Function<byte[], byte[]> UNCHANGED = body -> body;

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final BodyReader reader =
            new BodyReader(MAX_BYTES, new HeapBudget(2 * MAX_BYTES), ProblemType.OVERLOADED, 1, 0, now::get);

    @Test
    void shouldReadABodyUpToTheMaximumSize() throws IOException {
        for (int size : new int[] {0, 1, 8_191, 8_192, 8_193, MAX_BYTES - 1, MAX_BYTES}) {
            byte[] body = new byte[size];
            for (int i = 0; i < size; i++) {
                body[i] = (byte) (i * 31);
            }
            assertThat(reader.read(new ByteArrayInputStream(body), UNCHANGED)).isEqualTo(body);
        }
    }

    @Test
    void shouldRefuseALargerBodyWithoutReadingAllOfIt() {
        SlowStream endless = new SlowStream(Integer.MAX_VALUE, 1, 0);

        refuses(ProblemType.TOO_LARGE, () -> reader.read(endless, UNCHANGED));
        assertThat(endless.sent).isEqualTo(MAX_BYTES + 1);
    }

    @Test
    void shouldRefuseABodyThatArrivesByteByByte() {
        SlowStream slow = new SlowStream(MAX_BYTES, 1, 1_000);

        refuses(ProblemType.TOO_SLOW, () -> reader.read(slow, UNCHANGED));
        assertThat(slow.sent).isEqualTo(BodyReader.GRACE_S + 1);
    }

    @Test
    void shouldRefuseABodyThatSlowsDownNearItsEnd() {
        SlowStream slow = new SlowStream(MAX_BYTES, 1, 1_000);
        InputStream body = new InputStream() {
            private final InputStream good = new ByteArrayInputStream(new byte[MAX_BYTES - 1_000]);

            @Override
            public int read() {
                throw new AssertionError();
            }

            @Override
            public int read(byte[] into, int from, int max) throws IOException {
                int read = good.read(into, from, max);
                return read > 0 ? read : slow.read(into, from, max);
            }
        };

        refuses(ProblemType.TOO_SLOW, () -> reader.read(body, UNCHANGED));
        assertThat(slow.sent).isEqualTo(BodyReader.MAX_S + 1);
    }

    @Test
    void shouldAcceptASlowBodyAtTheMinimumRate() throws IOException {
        int length = (BodyReader.MAX_S - 5) * BodyReader.BYTES_PER_S;
        SlowStream slow = new SlowStream(length, BodyReader.BYTES_PER_S, 1_000);

        assertThat(reader.read(slow, UNCHANGED)).hasSize(length);
    }

    @Test
    void shouldCountTheBytesThatTheServerHasCollected() throws IOException {
        InputStream collected = new ByteArrayInputStream(new byte[30_000]) {
            @Override
            public synchronized int read(byte[] into, int from, int max) {
                now.addAndGet(pos == 0 ? TimeUnit.SECONDS.toNanos(15) : 0);
                return super.read(into, from, max);
            }
        };

        assertThat(reader.read(collected, UNCHANGED)).hasSize(30_000);
    }

    @Test
    void shouldAcceptAPauseWithinTheGracePeriod() throws IOException {
        SlowStream paused = new SlowStream(2, 1, BodyReader.GRACE_S * 1_000 / 2);

        assertThat(reader.read(paused, UNCHANGED)).hasSize(2);
    }

    @Test
    void shouldReportATimeoutOfThePlatformAsTooSlow() {
        InputStream silent = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new SocketTimeoutException();
            }
        };

        refuses(ProblemType.TOO_SLOW, () -> reader.read(silent, UNCHANGED));
    }

    /** The shared heap is reserved until a body is parsed, and then released, even after a failure. */
    @Test
    void shouldRefuseABodyIfAllBodiesTogetherNeedTooMuchMemory() throws IOException {
        byte[] largest = new byte[MAX_BYTES];
        reader.read(new ByteArrayInputStream(largest), first -> {
            refuses(ProblemType.OVERLOADED, () -> reader.read(new ByteArrayInputStream(largest), UNCHANGED));
            return null;
        });

        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> reader.read(new ByteArrayInputStream(largest), body -> {
                        throw new IllegalStateException("parse");
                    }))
                    .hasMessage("parse");
            refuses(ProblemType.TOO_LARGE, () -> reader.read(new SlowStream(MAX_BYTES + 1, 1, 0), UNCHANGED));
            refuses(ProblemType.TOO_SLOW, () -> reader.read(new SlowStream(MAX_BYTES, 1, 1_000), UNCHANGED));
        }
        assertThat(reader.read(new ByteArrayInputStream(largest), UNCHANGED)).hasSize(MAX_BYTES);
    }

    @Test
    void shouldRefuseAnAnnouncedBodyWithoutRoomBeforeItIsRead() throws IOException {
        HeapBudget heap = new HeapBudget(4_000_000);
        BodyReader tight = new BodyReader(3_000_000, heap, ProblemType.OVERLOADED, 1, 0, now::get);
        HeapBudget.Lease first = tight.reserve(2_000_000);

        refuses(ProblemType.OVERLOADED, () -> tight.reserve(2_000_000));
        assertThat(tight.reserve(10_000).bytes()).isZero();
        tight.read(new ByteArrayInputStream(new byte[2_000_000]), 3_000_000, first, BodyReader.Cost.NONE, UNCHANGED);
        assertThat(heap.held()).isZero();
    }

    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldReadASmallBodyWhileLargeOnesHaveAllMemoryAndParsers() throws IOException {
        BodyReader full = new BodyReader(MAX_BYTES, new HeapBudget(MAX_BYTES), ProblemType.OVERLOADED, 1, 0, now::get);

        byte[] small = full.read(new ByteArrayInputStream(new byte[MAX_BYTES]), large -> {
            try {
                return full.read(new ByteArrayInputStream(new byte[10_000]), UNCHANGED);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(small).hasSize(10_000);
    }

    /** A long text needs several times its size while it is parsed; one such body must not end the process. */
    @Test
    void shouldNotParseABodyThatTheHeapCannotHold() throws IOException {
        byte[] small = json(1_000_000);
        byte[] large = json(3_000_000);
        BodyReader tight =
                new BodyReader(4_000_000, new HeapBudget(12_000_000), ProblemType.OVERLOADED, 2, 0, now::get);

        refuses(
                ProblemType.TOO_LARGE,
                () -> tight.read(new ByteArrayInputStream(large), body -> {
                    throw new AssertionError("parsed");
                }));
        tight.read(new ByteArrayInputStream(small), first -> {
            refuses(
                    ProblemType.OVERLOADED,
                    () -> tight.read(new ByteArrayInputStream(small), body -> {
                        throw new AssertionError("parsed");
                    }));
            return null;
        });
        assertThat(tight.read(new ByteArrayInputStream(small), UNCHANGED)).isEqualTo(small);
    }

    @Test
    void shouldLetABodyWaitForTheMemoryOfAnother() throws Exception {
        byte[] json = json(1_000_000);
        BodyReader patient =
                new BodyReader(4_000_000, new HeapBudget(12_000_000), ProblemType.OVERLOADED, 2, 60_000, now::get);

        CompletableFuture<byte[]> second = patient.read(new ByteArrayInputStream(json), first -> {
            CompletableFuture<byte[]> waiting = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return patient.read(new ByteArrayInputStream(json), UNCHANGED);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Thread.ofPlatform()::start);
            assertThatThrownBy(() -> waiting.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            return waiting;
        });

        assertThat(second.get(50, TimeUnit.SECONDS)).isEqualTo(json);
    }

    /** Many short messages together need only twice their size. */
    @Test
    void shouldParseManyMessagesWhereOneOfTheirTotalSizeWouldNotFit() throws IOException {
        byte[] lines = "\"a short message\"\n".repeat(166_666).getBytes(UTF_8);
        BodyReader tight =
                new BodyReader(4_000_000, new HeapBudget(12_000_000), ProblemType.OVERLOADED, 1, 0, now::get);

        assertThat(tight.read(new ByteArrayInputStream(lines), UNCHANGED)).isEqualTo(lines);
    }

    private static byte[] json(int messageBytes) {
        return ("{\"message\":\"" + "x".repeat(messageBytes) + "\"}").getBytes(UTF_8);
    }

    /** A stream that returns a few bytes per read, and lets time pass before each read. */
    private final class SlowStream extends InputStream {
        private final int length;
        private final int atOnce;
        private final int everyMs;
        private int sent;

        private SlowStream(int length, int atOnce, int everyMs) {
            this.length = length;
            this.atOnce = atOnce;
            this.everyMs = everyMs;
        }

        @Override
        public int read() {
            throw new AssertionError();
        }

        @Override
        public int read(byte[] into, int from, int max) {
            int inThisBurst = sent % atOnce;
            if (inThisBurst == 0) {
                now.addAndGet(TimeUnit.MILLISECONDS.toNanos(everyMs));
            }
            int some = Math.min(Math.min(atOnce - inThisBurst, max), length - sent);
            sent += some;
            return some == 0 ? -1 : some;
        }
    }
}
