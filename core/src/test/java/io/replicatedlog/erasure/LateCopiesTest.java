package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node only supplies the epochs. The checked log has an erased entry at offset 0, and its copy at 3. */
class LateCopiesTest extends LoneNode {

    private static final RuntimeException REFUSAL = new RequestRefusedException(Reason.READ_ONLY, "not now");

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final List<Set<Long>> requests = new ArrayList<>();

    private Supplier<CompletableFuture<?>> answer = () -> CompletableFuture.completedFuture(null);
    private LateCopies copies;

    @Override
    protected Disk disk() {
        return new SimulatedDisk();
    }

    @BeforeEach
    void fill() {
        start();
        sample.append("mail", "erased");
        sample.append("cart", "kept");
        sample.append(Erasure.STREAM, new Erasure("mail", 2).message(""));
        copy("mail", 0);
        FailedCopies failed = new FailedCopies(sample.stored, sample.log.streams());
        copies = new LateCopies(sample.log.shown(), node.primaryLog(), failed, offsets -> {
            requests.add(offsets);
            return answer.get();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "0, mail, 0, true",
        "0, cart, 0, false",
        "0, cart, 1, false",
        "0, mail, 9, false",
        "2, mail, 0, true",
        "2, cart, 1, false"
    })
    void shouldEraseOnlyTheNewCopiesOfErasedEntries(long start, String stream, long original, boolean isErased) {
        copies.run();
        sample.stored.trim(start);
        long offset = copy(stream, original);

        copies.run();

        assertThat(requests).containsExactly(Set.of(3L), isErased ? Set.of(offset) : Set.of());
    }

    @Test
    void shouldAskAgainUntilTheErasureIsCommitted() {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        answer = () -> {
            if (requests.size() == 1) {
                throw REFUSAL;
            }
            return lost;
        };
        copies.run();
        copies.run();
        copy("cart", 1);
        copies.run();
        assertThat(requests).as("while one is under way").hasSize(2);

        lost.completeExceptionally(REFUSAL);
        copies.run();

        assertThat(requests).hasSize(3).containsOnly(Set.of(3L));
    }

    @Test
    void shouldCheckAllRecordsInANewEpoch() {
        copies.run();
        node.primaryLog().stepDown("over");
        copies.run();
        assertThat(requests).as("without an epoch").hasSize(1);

        time.advance(10_000);
        copies.run();

        assertThat(requests).containsExactly(Set.of(3L), Set.of(3L));
    }

    private long copy(String stream, long offset) {
        return sample.append("failed:c", "{\"stream\":\"" + stream + "\",\"offset\":" + offset + "}");
    }
}
