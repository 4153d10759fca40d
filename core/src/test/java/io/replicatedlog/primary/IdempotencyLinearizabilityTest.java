package io.replicatedlog.primary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.aging.SampleAges;
import io.replicatedlog.idempotency.KeyLimits;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Concurrent repeated appends and appends with an expected end are linearizable, also while their keys
 * move into the index.
 */
@Tag("exhaustive")
@Param(name = "key", gen = IntGen.class, conf = "1:2")
@Param(name = "message", gen = IntGen.class, conf = "1:2")
@Param(name = "end", gen = IntGen.class, conf = "1:3")
@Isolated("Lincheck instruments the classes of this process")
public class IdempotencyLinearizabilityTest {

    private static final URI URL = URI.create("http://primary:8080");

    private final Log log = new InMemoryLog(10_000);

    /** The task that reads the keys; {@code null} once it runs. */
    private final AtomicReference<Runnable> reading = new AtomicReference<>();

    private final PrimaryLog primary = new PrimaryLog(
            log,
            IdentityStore.inMemory(new UUID(8, 1)),
            SampleNodes.pending(1),
            new PendingReads(0, Runnable::run),
            SampleStreams.of(log, new CommittedOffset(0)),
            new UsedKeys.Place(new MemoryStore(), new KeyLimits(1, 1_000), SampleAges.none(), reading::set),
            new PrimaryLog.Settings(URL, 10, SampleStreams.MOST),
            new ManualTime());

    public IdempotencyLinearizabilityTest() {
        log.append(1, 0, "key1".getBytes(UTF_8), List.of("message1".getBytes(UTF_8)));
        primary.start(new ElectionResult(new Epoch(new UUID(1, 1), 2), Members.of(List.of(URL)), 0, false));
        primary.establish();
    }

    @Test
    void shouldBeLinearizable() {
        new ModelCheckingOptions()
                .iterations(1)
                .threads(2)
                .actorsPerThread(3)
                .invocationsPerIteration(100)
                .check(getClass());
    }

    @Operation
    public void readKeys() {
        Runnable task = reading.getAndSet(null);
        if (task != null) {
            task.run();
        }
    }

    /** @return the offset, or the reason of the refusal */
    @Operation
    public String append(@Param(name = "key") int key, @Param(name = "message") int message) {
        return append("key" + key, "message" + message, OptionalLong.empty());
    }

    @Operation
    public String appendAt(@Param(name = "end") int end, @Param(name = "message") int message) {
        return append("", "message" + message, OptionalLong.of(end));
    }

    @Operation
    public long end() {
        return primary.end();
    }

    private String append(String key, String message, OptionalLong end) {
        Append append = new Append(key, List.of(message.getBytes(UTF_8)), new WriteQuorum(1), end);
        try {
            return String.valueOf(primary.append(append, Long.MAX_VALUE, Optional.empty())
                    .outcome()
                    .toCompletableFuture()
                    .join()
                    .offset());
        } catch (RequestRefusedException e) {
            return e.reason().name();
        } catch (EndMovedException e) {
            return "the end is " + e.end();
        }
    }
}
