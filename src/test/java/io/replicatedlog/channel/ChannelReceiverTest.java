package io.replicatedlog.channel;

import static io.replicatedlog.channel.Samples.frames;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.channel.Samples.Written;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.MismatchException;
import jakarta.ws.rs.ProcessingException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ChannelReceiverTest {

    private static final UUID ID = new UUID(7, 7);
    private static final byte[] EMPTY = {};
    private static final byte[] BATCH = Samples.batch(10).encode();
    private static final Acknowledgement STORED = new Acknowledgement(new UUID(0, 3), 1, 0);

    private final List<Batch> stored = new ArrayList<>();
    private int openClients;

    @Test
    void shouldAcknowledgeEachBatch() throws IOException {
        Written answer = receive(frames(EMPTY, BATCH, BATCH), this::store);

        assertThat(stored).extracting(Batch::encode).containsExactly(BATCH, BATCH);
        assertThat(answer.toByteArray()).isEqualTo(frames(EMPTY, Frames.of(STORED), Frames.of(STORED)));
    }

    @Test
    void shouldWriteOverlappingBatchesBeforeItWaitsForTheDisk() throws IOException {
        List<String> steps = new ArrayList<>();
        Written answer = receiveOverlapping(batch -> {
            long offset = batch.records().first();
            steps.add("write " + offset);
            return Optional.of(() -> {
                steps.add("force " + offset);
                return STORED;
            });
        });

        assertThat(steps).containsExactly("write 0", "force 0", "write 1", "write 2", "force 1", "force 2");
        assertThat(answer.toByteArray())
                .isEqualTo(frames(EMPTY, Frames.of(STORED), Frames.of(STORED), Frames.of(STORED)));
    }

    /** The primary would take the next acknowledgement for that of the failed batch. */
    @Test
    void shouldAcknowledgeNothingAfterAnOverlappingBatchHasFailed() throws IOException {
        Written answer = receiveOverlapping(batch -> Optional.of(() -> {
            if (batch.records().first() == 1) {
                throw new IllegalStateException("the disk has failed");
            }
            return STORED;
        }));

        assertThat(answer.toByteArray()).isEqualTo(frames(EMPTY, Frames.of(STORED)));
    }

    /** Receives three batches that were sent without an acknowledgement in between. Other threads run after the reader's end. */
    private Written receiveOverlapping(Channels.Store store) throws IOException {
        Map<UUID, Long> acknowledged = Map.of(STORED.node(), 0L);
        byte[] sent = frames(
                EMPTY,
                Samples.batch(0, 10, acknowledged).encode(),
                Samples.batch(1, 10, acknowledged).encode(),
                Samples.batch(2, 10, acknowledged).encode());
        Written answer = new Written();
        Queue<Runnable> tasks = new ArrayDeque<>();
        new ChannelReceiver(tasks::add).open(ID, primary(() -> new ByteArrayInputStream(sent)), answer, store);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return answer;
    }

    @Test
    void shouldStoreNothingOfABatchThatBreaksOffAtAnyByte() throws IOException {
        byte[] whole = frames(EMPTY, BATCH);
        for (int length = frames(EMPTY).length; length < whole.length; length++) {
            assertThat(receive(Arrays.copyOf(whole, length), this::store).toByteArray())
                    .isEqualTo(frames(EMPTY));
        }
        assertThat(stored).isEmpty();
    }

    @Test
    void shouldEndAtADamagedBatch() throws IOException {
        byte[] damaged = BATCH.clone();
        damaged[damaged.length - 1] ^= 1;

        assertThat(receive(frames(EMPTY, damaged, BATCH), this::store).toByteArray())
                .isEqualTo(frames(EMPTY));
        assertThat(stored).isEmpty();
    }

    @Test
    void shouldEndInsteadOfRefusing() throws IOException {
        byte[] two = frames(EMPTY, BATCH, BATCH);

        assertThat(receive(two, batch -> Optional.empty()).toByteArray()).isEqualTo(frames(EMPTY));
        assertThat(receive(two, batch -> {
                            throw new MismatchException(0, 0);
                        })
                        .toByteArray())
                .isEqualTo(frames(EMPTY));
    }

    @Test
    void shouldTellThePrimaryWhyTheCallBackFailed() throws IOException {
        Written answer = new Written();
        Supplier<ChannelClient> refused = primary(() -> {
            throw new ProcessingException(new ConnectException("Connection refused"));
        });

        new ChannelReceiver(Runnable::run).open(ID, refused, answer, this::store);

        assertThat(answer.toString(UTF_8)).contains("connection refused");
        assertThat(answer.isClosed).isTrue();
        assertThat(openClients).isZero();
    }

    @Test
    void shouldEndThePreviousChannelEvenBeforeItsCallBack() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        ChannelReceiver receiver = new ChannelReceiver(waiting::add);
        Supplier<ChannelClient> primary = primary(() -> new ByteArrayInputStream(frames(EMPTY, BATCH)));
        Written first = new Written();
        Written second = new Written();

        receiver.open(ID, primary, first, this::store);
        receiver.open(ID, primary, second, this::store);
        waiting.get(0).run();

        assertThat(first.isClosed).isTrue();
        assertThat(second.isClosed).isFalse();
        assertThat(stored).isEmpty();
        assertThat(openClients).isZero();
    }

    @Test
    void shouldEndWithoutAFreeThread() throws IOException {
        Written answer = new Written();

        new ChannelReceiver(task -> {
                    throw new RejectedExecutionException();
                })
                .open(ID, primary(InputStream::nullInputStream), answer, this::store);

        assertThat(answer.isClosed).isTrue();
    }

    private Optional<Supplier<Acknowledgement>> store(Batch batch) {
        stored.add(batch);
        return Optional.of(() -> STORED);
    }

    /** Runs a channel to its end, which must close both calls. */
    private Written receive(byte[] sent, Channels.Store store) throws IOException {
        Written answer = new Written();
        new ChannelReceiver(Runnable::run).open(ID, primary(() -> new ByteArrayInputStream(sent)), answer, store);
        assertThat(answer.isClosed).isTrue();
        assertThat(openClients).isZero();
        return answer;
    }

    private Supplier<ChannelClient> primary(Supplier<InputStream> batches) {
        return () -> {
            openClients++;
            return new ChannelClient() {
                @Override
                public InputStream acknowledgements(UUID channel) {
                    throw new AssertionError("a call of the primary");
                }

                @Override
                public InputStream batches(UUID channel) {
                    assertThat(channel).isEqualTo(ID);
                    return batches.get();
                }

                @Override
                public void close() {
                    openClients--;
                }
            };
        };
    }
}
