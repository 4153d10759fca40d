package io.replicatedlog.api.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.storage.LastBackup;
import io.replicatedlog.storage.Storage;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log has three entries. */
class BackupResultResourceTest {

    private static final UUID NODE = new UUID(8, 8);

    private final Storage storage =
            Storage.inMemory(10_000, NODE, new Storage.Signals(new Liveness(), new ReadOnlyMode(), change -> {}));
    private final BackupResultResource resource = new BackupResultResource();

    @BeforeEach
    void fill() {
        storage.identity()
                .update(before -> before.following(
                        new Epoch(new UUID(1, 1), 3),
                        Optional.of(NODE),
                        Optional.of(URI.create("http://a")),
                        Optional.empty()));
        List.of("a", "b", "c").forEach(message -> SampleRecords.append(storage.log(), 3, message));
        resource.storage = storage;
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 2", "99, 3"})
    void shouldCountAStoredBackupUpToTheEndOfTheLog(String before, long counted) {
        resource.report(before, null);

        assertThat(storage.lastBackup()).get().extracting(LastBackup::before).isEqualTo(counted);
        assertThat(resource.storedSeconds()).isPositive();
        assertThat(resource.failedSeconds()).isNaN();
    }

    @Test
    void shouldNotCountAFailure() {
        resource.report(null, "true");

        assertThat(resource.storedSeconds()).isNaN();
        assertThat(resource.failedSeconds()).isPositive();
    }

    /** The alert for failures compares the two. */
    @Test
    void shouldGiveOneTimeToABackupThatWasStoredAndThenFailed() {
        resource.report("3", "true");

        assertThat(resource.storedSeconds()).isPositive().isEqualTo(resource.failedSeconds());
    }

    @ParameterizedTest
    @CsvSource({",", "x,", "3, yes", "-1, true"})
    void shouldRejectAnUnclearReport(String before, String failed) {
        assertThatThrownBy(() -> resource.report(before, failed)).isInstanceOf(BadRequestProblem.class);

        assertThat(List.of(resource.storedSeconds(), resource.failedSeconds())).containsOnly(Double.NaN);
    }
}
