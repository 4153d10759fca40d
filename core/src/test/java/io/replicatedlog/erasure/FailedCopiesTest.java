package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.SampleConsumerLog;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailedCopiesTest {

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final FailedCopies copies = new FailedCopies(sample.stored, sample.log.streams());

    /** The names of the streams are in the reverse order of the chain. */
    @Test
    void shouldFollowOnlyTheChainOfAWantedCopy() {
        long first = copy("failed:c", "mail", sample.append("mail", "m"));
        long second = copy("failed:b", "failed:c", first);
        long third = copy("failed:a", "failed:b", second);
        copy("failed:b", "failed:c", copy("failed:c", "cart", sample.append("cart", "m")));
        copy("failed:a", "cart", first);

        assertThat(copies.find(0, copy -> "mail".equals(copy.stream()))).containsExactly(first, second, third);
    }

    @Test
    void shouldFindTheLastRecordOfALongStream() {
        sample.append("mail", "m");
        IntStream.range(0, 101).forEach(i -> copy("failed:a", "mail", 0));

        assertThat(copies.find(0, copy -> true)).hasSize(101);
        assertThat(copies.find(101, copy -> true)).containsExactly(101L);
    }

    private long copy(String records, String stream, long offset) {
        return sample.append(records, "{\"stream\":\"" + stream + "\",\"offset\":" + offset + "}");
    }
}
