package io.replicatedlog.api.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.backup.BackupFile;
import io.replicatedlog.backup.Part;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.Turns;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.Clock;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log has five entries, of which four are committed and one is trimmed. */
class BackupResourceTest {

    private static final UUID LOG = new UUID(1, 1);
    private static final UUID NODE = new UUID(8, 8);

    private static final HttpServletRequest WITHOUT_HEADERS = (HttpServletRequest) Proxy.newProxyInstance(
            BackupResourceTest.class.getClassLoader(),
            new Class<?>[] {HttpServletRequest.class},
            (proxy, method, arguments) -> null);

    private final Storage storage =
            Storage.inMemory(10_000, NODE, new Storage.Signals(new Liveness(), new ReadOnlyMode(), change -> {}));
    private final Log log = storage.log();
    private final BackupResource resource = new BackupResource();

    private final CompletableFuture<Void> majority = new CompletableFuture<>();
    private final CompletableFuture<Void> sent = new CompletableFuture<>();
    private CompletableFuture<Response> response;
    private long committed = 4;

    @TempDir
    private Path folder;

    @BeforeEach
    void fill() throws ReflectiveOperationException {
        storage.identity()
                .update(before -> before.following(
                        new Epoch(LOG, 3), Optional.of(NODE), Optional.of(URI.create("http://a")), Optional.empty()));
        List.of("a", "b", "c", "d", "e").forEach(message -> SampleRecords.append(log, 3, message));
        log.force();
        log.trim(1);
        WaitingReaders readers =
                new WaitingReaders(1, level -> level == ReadLevel.LOCAL ? log.end() : committed, Runnable::run);
        inject("log", log);
        inject("identity", storage.identity());
        inject("readers", readers);
        inject("shown", new ShownRecords(log, readers, () -> {}));
        inject("config", new NodeConfigReader(name -> Optional.empty(), 1 << 30, type -> false).read());
        inject("shares", new ReadShares() {
            @Override
            ReadShare of(HttpServletRequest request) {
                return new ReadShare(new HeapBudget(1 << 30).lease("backup"), new Turns(1, Clock.SYSTEM), () -> {});
            }
        });
        inject("answers", new ReadAnswers() {
            @Override
            CompletionStage<Void> awaitLevel(String level) {
                return "linearizable".equals(level) ? majority : CompletableFuture.completedFuture(null);
            }

            @Override
            CompletionStage<?> answer(
                    HttpServletRequest request,
                    AsyncResponse suspended,
                    CompletionStage<Void> ready,
                    Supplier<CompletionStage<Response>> answer) {
                response = ready.thenCompose(now -> answer.get()).toCompletableFuture();
                return response.thenCompose(made -> sent);
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            value = {"none", "linearizable"},
            nullValues = "none")
    void shouldSendWhatIsCommittedOnceAMajorityHasConfirmed(String level) throws IOException {
        request(null, level);
        assertThat(response).isNotDone();

        committed = 5;
        majority.complete(null);

        assertThat(receive().end()).isEqualTo(5);
    }

    @Test
    void shouldSendNothingWithoutAMajority() {
        request(null, null);

        majority.completeExceptionally(new IllegalStateException());

        assertThat(response).isCompletedExceptionally();
        assertThat(trimAll()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({", 1", "1, 1", "3, 3", "4, 4"})
    void shouldSendOnlyCommittedEntries(String from, long start) throws IOException {
        request(from, "committed");

        assertThat(receive())
                .returns(LOG, BackupFile.Content::log)
                .returns(start, BackupFile.Content::start)
                .returns(4L, BackupFile.Content::end);
    }

    @Test
    void shouldRefuseEntriesThatAreNotCommittedOrTrimmed() {
        assertThatThrownBy(() -> request(null, "local")).isInstanceOf(BadRequestProblem.class);

        request("5", "committed");
        assertThat(response).isCompletedExceptionally();

        request("0", "committed");
        assertThatThrownBy(response::join).hasCauseInstanceOf(TrimmedException.class);
    }

    @Test
    void shouldHoldTheEntriesThatItHasNotSent() throws IOException {
        request("2", null);
        assertThat(trimAll()).isEqualTo(1);

        majority.complete(null);
        assertThat(trimAll()).isEqualTo(2);

        receive();
        committed = 5;
        assertThat(trimAll()).isEqualTo(4);

        sent.complete(null);
        assertThat(trimAll()).isEqualTo(5);
    }

    /** The client's disk may be full. */
    @Test
    void shouldNotCountABackupThatItHasOnlySent() throws IOException {
        request(null, "committed");

        receive();

        assertThat(storage.lastBackup()).isEmpty();
    }

    @Test
    void shouldWriteNoEndIfTheLogHasLostEntries() {
        request(null, "committed");
        log.truncate(3);

        assertThatThrownBy(this::receive).hasMessageContaining("was replaced");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNameTheVersionOfItsRecordsSoThatOlderReleasesRefuseThem(int version) throws IOException {
        storage.identity().update(before -> before.withRecords(version));
        request(null, "committed");

        receive();

        assertThat(Files.readAllBytes(folder.resolve("backup")))
                .startsWith(new Part(LOG, 1, 3, version).encode().array());
    }

    private void request(String from, String level) {
        resource.backup(WITHOUT_HEADERS, from, level, null);
    }

    private StreamingOutput body() {
        assertThat(response).isCompleted();
        return (StreamingOutput) response.join().getEntity();
    }

    private BackupFile.Content receive() throws IOException {
        Path file = folder.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            body().write(out);
        }
        return BackupFile.finished(file, records -> {});
    }

    /** Trims as retention does, and returns the new start. */
    private long trimAll() {
        log.holds().trim(committed, log::trim);
        return log.start();
    }

    private void inject(String name, Object value) throws ReflectiveOperationException {
        Field field = BackupResource.class.getDeclaredField(name);
        field.setAccessible(true);
        field.set(resource, value);
    }
}
