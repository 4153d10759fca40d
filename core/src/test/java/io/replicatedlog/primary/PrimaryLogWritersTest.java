package io.replicatedlog.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Entries get their writer once every member reads such records. */
class PrimaryLogWritersTest {

    private final SamplePrimary node = new SamplePrimary(
                    new InMemoryLog(10_000),
                    IdentityStore.inMemory(SamplePrimary.NODE),
                    SamplePrimary.REMEMBERED,
                    SamplePrimary.MAX_WAITING,
                    RecordFormat.VERSION)
            .establish(SamplePrimary.FIRST);

    @Test
    void shouldNotBeginALogWithoutWritersWhileItsLastMemberIsAboutToAnswer() {
        agree(1, 3);
        assertThatThrownBy(this::storedWriter).isInstanceOf(RequestRefusedException.class);

        agree(2, 3);
        assertThat(storedWriter()).isEqualTo("orders");
    }

    @Test
    void shouldBeginALogWithoutAMemberThatStaysSilent() {
        agree(1, 3);
        node.time.advance(5_000);

        assertThat(storedWriter()).isEmpty();
    }

    @Test
    void shouldUseTheHighestVersionThatAllMembersRead() {
        agree(1, 2);
        assertThat(storedWriter()).isEmpty();

        agree(2, 3);
        assertThat(node.identity.load().recordVersion()).isEqualTo(2);
        assertThat(storedWriter()).isEmpty();

        agree(1, 3);
        assertThat(storedWriter()).isEqualTo("orders");
    }

    private void agree(int secondary, int version) {
        node.primary.acknowledge(
                SampleNodes.secondary(secondary),
                SamplePrimary.FIRST,
                node.primary.round(),
                new Acknowledgement(new UUID(9, secondary), 0, 0, Optional.empty(), false, version));
        node.primary.upgradeRecords();
    }

    private String storedWriter() {
        node.append(new Append(
                "",
                OptionalLong.empty(),
                List.of(new byte[1]),
                AppendStreams.NONE,
                new WriteQuorum(1),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "orders",
                Entry.Kind.MESSAGE));
        long last = node.log.end() - 1;
        return node.log.read(last, 1, 1).entryAt(last).writer();
    }
}
