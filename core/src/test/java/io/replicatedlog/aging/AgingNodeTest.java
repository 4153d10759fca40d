package io.replicatedlog.aging;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.protocol.LogPrefix;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose ages a node accepts, from its files and from other nodes. */
class AgingNodeTest extends LoneNode {

    private static final long HOUR_MS = 3_600_000;
    private static final long MINUTE_MS = 60_000;

    private SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    @Test
    void shouldLoseAMinuteInACrashAndNothingInAGracefulShutdown() {
        start();
        append("orders", "first");
        time.advance(10 * MINUTE_MS);

        build();
        assertThat(ageMs(0)).isBetween(9 * MINUTE_MS - 1_000, 10 * MINUTE_MS);

        start();
        time.advance(20_000);
        long beforeMs = ageMs(0);
        node.stop();
        build();
        assertThat(ageMs(0)).isEqualTo(beforeMs);
    }

    /** An older copy of the log is put back beside the newer notes. */
    @Test
    void shouldGiveNoAgeOfALostEntryToTheNextOneAtItsOffset() {
        settings.put("replicatedlog.expire", "mail=600s");
        start();
        append("orders", "kept");
        SimulatedDisk older = disk.copy();
        append("orders", "lost");
        time.advance(15 * MINUTE_MS);
        Map<String, String> notes = Stream.of(AgesFile.NAME, "expiry-messages")
                .collect(Collectors.toMap(
                        name -> name, name -> node.storage().note(name).load().orElseThrow()));

        disk = older;
        build();
        node.leadership().start();
        time.advance(5_000);
        append("mail", "new");
        notes.forEach((name, text) -> node.storage().note(name).store(text));
        start();

        assertThat(ageMs(0)).isGreaterThan(13 * MINUTE_MS);
        time.advance(9 * MINUTE_MS);
        assertThat(messages("mail")).containsExactly("new");
        time.advance(2 * MINUTE_MS);
        assertThat(messages("mail")).isEmpty();
    }

    /** A restore writes the file before the log gets its new id. */
    @ParameterizedTest
    @CsvSource({"0, 3600000", "1, 0"})
    void shouldTakeTheAgesOfAnotherLogOnlyForTheSameEntries(long otherEpoch, long ageMs) {
        start();
        append("orders", "first");
        long epoch = node.storage().log().epochBefore(1) + otherEpoch;
        node.storage()
                .note(AgesFile.NAME)
                .store(new AgesFile(new UUID(7, 7), epoch, Ages.NONE.seen(1).after(HOUR_MS)).text());

        build();

        assertThat(ageMs(0)).isEqualTo(ageMs);
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 0, true", "false, 1, 0, false", "true, 1, 1, false", "true, 3, 0, false"})
    void shouldExchangeAgesOnlyForTheSameEntries(boolean isSameLog, long end, long otherEpoch, boolean counts) {
        start();
        append("orders", "first");
        append("orders", "second");
        time.advance(2_000);
        LogPrefix entries = new LogPrefix(
                isSameLog ? node.primaryLog().logId().orElseThrow() : new UUID(7, 7),
                end,
                node.storage().log().epochBefore(1) + otherEpoch);

        assertThat(node.ages().of(entries).end()).isEqualTo(counts ? 1 : 0);
        node.ages().learn(entries, Ages.NONE.seen(5).after(HOUR_MS));
        assertThat(node.ages().olderThan(HOUR_MS)).isEqualTo(counts ? 1 : 0);
    }

    private long ageMs(long offset) {
        return node.ages().ageMs(offset);
    }
}
