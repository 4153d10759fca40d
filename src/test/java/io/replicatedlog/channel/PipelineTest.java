package io.replicatedlog.channel;

import static io.replicatedlog.channel.Samples.frames;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.protocol.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private static final int TIMEOUT = -2;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final BlockingQueue<Integer> unread = new LinkedBlockingQueue<>();
    private final Semaphore sent = new Semaphore(0);
    private final Channel channel = new Channel();

    @BeforeEach
    void open() throws IOException {
        channel.answer(new OutputStream() {
            @Override
            public void write(int b) {
                // Only the end of a frame matters.
            }

            @Override
            public void flush() {
                sent.release();
            }
        });
        channel.call(null, any -> new InputStream() {
            @Override
            public int read() throws IOException {
                try {
                    int next = unread.take();
                    if (next == TIMEOUT) {
                        throw new SocketTimeoutException();
                    }
                    return next;
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
        });
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
    }

    @Test
    void shouldSendWithoutWaitingAndGiveEachThreadItsOwnAnswer() throws Exception {
        List<Future<byte[]>> exchanges = start(16);

        for (byte i = 0; i < 16; i++) {
            answer(i);
        }

        for (byte i = 0; i < 16; i++) {
            assertThat(exchanges.get(i).get(10, SECONDS)).containsExactly(i);
        }
    }

    @Test
    void shouldNotGiveALateAnswerToALaterExchange() throws Exception {
        List<Future<byte[]>> exchanges = start(3);

        unread.add(TIMEOUT);
        answer((byte) 0);

        exchanges.forEach(
                exchange -> assertThatThrownBy(() -> exchange.get(10, SECONDS)).matches(Failure::isTimeout));
    }

    private List<Future<byte[]>> start(int count) throws InterruptedException {
        List<Future<byte[]>> exchanges = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            exchanges.add(threads.submit(() -> channel.exchange(new byte[1])));
            assertThat(sent.tryAcquire(10, SECONDS)).isTrue();
        }
        return exchanges;
    }

    private void answer(byte content) {
        for (byte b : frames(new byte[] {content})) {
            unread.add(Byte.toUnsignedInt(b));
        }
    }
}
