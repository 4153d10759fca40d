package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.identity.DivergenceFile;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevertedDirectoryTest {
    private static final UUID FRESH = new UUID(9, 9);
    private static final URI SELF = URI.create("http://n1:8080");

    private final SimulatedDisk disk = new SimulatedDisk();

    @BeforeEach
    void fill() throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            List.of("a", "b").forEach(message -> SampleRecords.append(log, 3, message));
            log.append(SampleRecords.records(
                    SampleRecords.together(2, 3, "half", "missing").subList(0, 1)));
            log.force();
        }
        lead(SELF, URI.create("http://n2:8080"));
    }

    @Test
    void shouldChangeOnlyTheCompletenessForARefill() throws IOException {
        Identity before = identity().committed(2);
        IdentityFile.create(disk, before);

        new RevertedDirectory(disk).markIncomplete(FRESH);

        assertThat(identity()).isEqualTo(before.incomplete()).isNotEqualTo(before);
    }

    @Test
    void shouldRefuseARefillOfTheOnlyMember() throws IOException {
        lead(SELF);

        assertThatThrownBy(() -> new RevertedDirectory(disk).markIncomplete(FRESH))
                .hasMessageContaining("--new-log");
        assertThat(identity().isComplete()).isTrue();
    }

    @Test
    void shouldBeginANewLogAndKeepTheEarlierIdentityThroughARepeat() throws IOException {
        byte[] earlier = disk.content(IdentityFile.NAME);
        disk.remove("durable");

        new RevertedDirectory(disk).beginNewLog(new UUID(8, 8));
        assertThat(new RevertedDirectory(disk).beginNewLog(FRESH)).isEqualTo(2);

        disk.crash(new Random(1));
        assertThat(identity()).isEqualTo(Identity.restored(FRESH, 2, 5));
        assertThat(disk.content(RevertedDirectory.EARLIER_IDENTITY)).isEqualTo(earlier);
        try (SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            assertThat(SampleRecords.messages(log)).containsExactly("a", "b");
            assertThat(log.isLossy()).isFalse();
        }
    }

    @Test
    void shouldBeginNoLogFromDamagedEntries() throws IOException {
        Identity before = identity();
        disk.flip("0".repeat(20) + ".log", 100);

        assertThatThrownBy(() -> new RevertedDirectory(disk).beginNewLog(FRESH)).hasMessageContaining("salvage");
        assertThat(identity()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4_099, 7_919, 65_537, 1_000_003})
    void shouldNotRefillADivergedNodeButBeginANewLogFromIt(long seed) throws IOException {
        Identity before = identity().withRecords(2);
        IdentityFile.create(disk, before);
        disk.replace(DivergenceFile.NAME, CheckedText.encode(DivergenceFile.format(Optional.of("at offset 1"))));

        assertThatThrownBy(() -> new RevertedDirectory(disk).markIncomplete(FRESH))
                .hasMessageContaining("diverged");
        assertThat(identity()).isEqualTo(before);

        new RevertedDirectory(disk).beginNewLog(FRESH);
        disk.crash(new Random(seed));
        assertThat(DivergenceFile.read(disk)).isEmpty();
        assertThat(identity()).isEqualTo(Identity.restored(FRESH, 2, 5).withRecords(2));
    }

    @Test
    void shouldGiveANodeWithoutALogANewIdAndKeepTheEpochOfItsEntries() throws IOException {
        IdentityFile.create(disk, Identity.create(new UUID(1, 1)));

        new RevertedDirectory(disk).markIncomplete(FRESH);
        assertThat(identity()).isEqualTo(Identity.create(FRESH));

        new RevertedDirectory(disk).beginNewLog(FRESH);
        assertThatThrownBy(() -> new RevertedDirectory(disk).markIncomplete(FRESH))
                .hasMessageContaining("first one of a new log");
        assertThat(identity()).isEqualTo(Identity.restored(FRESH, 2, 3));
    }

    /** Opening a log does not read its older segments. */
    @Test
    void shouldBeginNoLogFromADamagedOlderSegment() throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            for (int i = 0; i < 12; i++) {
                SampleRecords.append(log, 3, "x".repeat(400));
                log.force();
            }
        }
        Identity before = identity();
        disk.flip("0".repeat(20) + ".log", 8 * 300);

        assertThatThrownBy(() -> new RevertedDirectory(disk).beginNewLog(FRESH)).hasMessageContaining("salvage");
        assertThat(identity()).isEqualTo(before);
    }

    private void lead(URI... members) throws IOException {
        UUID node = new UUID(1, 1);
        IdentityFile.create(
                disk,
                Identity.create(node)
                        .voted(new Vote(5, node))
                        .leading(new Epoch(new UUID(2, 2), 5), SELF, Members.of(List.of(members)))
                        .complete());
    }

    private Identity identity() throws IOException {
        return IdentityFile.read(disk, false).orElseThrow();
    }
}
