package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.time.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TurnsTest {

    private final ManualTime time = new ManualTime();
    private final Turns turns = new Turns(1, time);
    private final StringBuffer slices = new StringBuffer();

    @Test
    void shouldLetOwnersAlternateHoweverManyReadsEachHas() throws InterruptedException {
        List<Thread> reads = new ArrayList<>();
        turns.take("first", () -> true, () -> {
            for (String owner : List.of("a", "a", "a", "a", "b")) {
                Thread read = new Thread(() -> turns.take(owner, () -> true, () -> work(owner, 3)));
                read.start();
                await().until(() -> read.getState() == Thread.State.WAITING);
                reads.add(read);
            }
            return null;
        });
        for (Thread read : reads) {
            read.join();
        }

        assertThat(slices).hasToString("ababab" + "a".repeat(9));
    }

    @Test
    void shouldFreeTheTurnOfAReadThatIsNoLongerWanted() {
        BooleanSupplier leave = () -> {
            throw new IllegalStateException("the client has left");
        };

        assertThatThrownBy(() -> turns.take("a", leave, () -> work("a", 3))).hasMessage("the client has left");
        turns.take("b", () -> true, () -> work("b", 2));

        assertThat(slices).hasToString("abb");
    }

    private Object work(String owner, int count) {
        for (int slice = 0; slice < count; slice++) {
            slices.append(owner);
            time.advance(Turns.SLICE_MS);
            Turns.pass();
        }
        return owner;
    }
}
