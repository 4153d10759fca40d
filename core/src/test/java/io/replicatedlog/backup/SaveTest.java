package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.reading.SampleShown;
import io.replicatedlog.storage.BackupStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Extending a file from a node, also after several interruptions. */
class SaveTest {

    private static final UUID NODE = new UUID(8, 8);

    @TempDir
    private Path directory;

    private final Log log = new InMemoryLog(10_000_000);
    private final IdentityStore identity = IdentityStore.inMemory(NODE);
    private final List<String> requests = new ArrayList<>();

    private HttpServer server;
    private Path file;

    /** True if the node shows this client the state of the cluster. */
    private boolean showsItsLog;

    /** The number of bytes that the node sends before it closes the connection. */
    private int maxBytes = Integer.MAX_VALUE;

    @BeforeEach
    void start() throws IOException {
        file = directory.resolve("backup");
        follow(new UUID(1, 1));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/backup", this::answer);
        server.createContext("/api/v1/cluster", this::answerCluster);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldSaveTheLogAndLaterTheNewEntries() throws IOException {
        append("a", "b");
        assertThat(save().end()).isEqualTo(2);
        append("c");
        assertThat(save().end()).isEqualTo(3);

        assertThat(requests).containsExactly("null Bearer secret", "from=2 Bearer secret");
        assertThat(BackupFile.finished(file, records -> {}).start()).isZero();
    }

    @Test
    void shouldContinueAnEmptyBackupFromTheStartOfTheLog() throws IOException {
        assertThat(save().end()).isZero();
        append("a", "b", "c");
        log.trim(2);

        assertThat(save()).returns(2L, BackupFile.Content::start).returns(3L, BackupFile.Content::end);
        append("d");
        assertThat(save()).returns(2L, BackupFile.Content::start).returns(4L, BackupFile.Content::end);
    }

    @Test
    void shouldContinueAFileThatIsTruncatedAnywhere() throws IOException {
        append("a", "b");
        save();
        int finished = (int) Files.size(file);
        append("c", "d");
        save();
        byte[] whole = Files.readAllBytes(file);
        int records = finished + Part.BEGIN_BYTES;
        for (int length :
                new int[] {finished + 9, records, records + 20, whole.length - Part.END_BYTES, whole.length - 1}) {
            byte[] cut = Arrays.copyOf(whole, length);
            Files.write(file, cut);
            assertThat(save().end()).as(length + " bytes").isEqualTo(4);
            Files.write(file, Arrays.copyOf(cut, whole.length));
            assertThat(save().end()).as(length + " bytes, then zeros").isEqualTo(4);
            assertThat(BackupFile.finished(file, read -> {}).soundBytes()).isEqualTo(Files.size(file));
        }
    }

    @Test
    void shouldNameTheOtherLogOfAFileAndNotChangeTheFile() throws IOException {
        append("a", "b");
        save();
        byte[] before = Files.readAllBytes(file);
        follow(new UUID(2, 2));
        showsItsLog = true;

        assertThatThrownBy(this::save)
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("is a backup of another log, 00000000-0000-0001-")
                .hasMessageContaining("save the log to a new one");

        assertThat(file).hasBinaryContent(before);
    }

    @Test
    void shouldReportThatTheNextEntriesWereTrimmed() throws IOException {
        append("a", "b");
        save();
        byte[] before = Files.readAllBytes(file);
        append("c", "d", "e");
        log.trim(4);

        assertThatThrownBy(this::save)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("ends at offset 2, but the log now starts at offset 4")
                .hasMessageContaining("save the log to a new one");

        assertThat(file).hasBinaryContent(before);
    }

    @Test
    void shouldNotChangeAFileThatAnotherBackupWrites() throws IOException {
        append("a");
        save();
        byte[] before = Files.readAllBytes(file);
        append("b");
        try (FileChannel other = FileChannel.open(file, WRITE)) {
            assertThat(other.lock().isValid()).isTrue();

            assertThatThrownBy(this::save)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Another backup is being written to " + file);
        }
        assertThat(file).hasBinaryContent(before);
    }

    @Test
    void shouldSendTheLogToAStream() throws IOException {
        append("a", "b", "c", "d", "e");
        maxBytes = 160; // the header of a part and three records
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new Save(source(), records -> {}).to(out);

        Files.write(file, out.toByteArray());
        assertThat(BackupFile.finished(file, records -> {}))
                .returns(5L, BackupFile.Content::end)
                .returns((long) out.size(), BackupFile.Content::soundBytes);
    }

    /** Records that never reached the disk must have no end after a power cut. */
    @Test
    void shouldWriteTheEndOfAPartOnceItsRecordsAreDurable() throws IOException {
        append("a", "b");
        List<Integer> flushedAt = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                flushedAt.add(size());
            }
        };

        new Save(source(), records -> {}).to(out);

        assertThat(flushedAt).containsExactly(out.size() - Part.END_BYTES, out.size());
    }

    @Test
    void shouldContinueAfterTheNodeClosesTheConnection() throws IOException {
        append("a", "b", "c", "d", "e");
        maxBytes = 160; // the header of a part and two or three records

        assertThat(save().end()).isEqualTo(5);

        assertThat(requests).hasSizeBetween(2, 5);
        assertThat(BackupFile.finished(file, records -> {}).end()).isEqualTo(5);
    }

    @Test
    void shouldKeepTheReceivedBytesIfTheNodeSendsNoMore() throws IOException {
        append("a", "b", "c");
        maxBytes = 70; // no whole record
        assertThatThrownBy(this::save).isInstanceOf(IOException.class).hasMessageContaining("run this command again");
        maxBytes = Integer.MAX_VALUE;

        assertThat(save().end()).isEqualTo(3);
    }

    @Test
    void shouldNotChangeAFileOfAnotherLog() throws IOException {
        append("a", "b");
        save();
        byte[] before = Files.readAllBytes(file);
        follow(new UUID(2, 2));

        assertThatThrownBy(this::save)
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("a part of log 00000000-0000-0002");

        assertThat(file).hasBinaryContent(before);
    }

    @Test
    void shouldShowTheRefusalOfTheNode() {
        server.removeContext("/api/v1/backup");

        assertThatThrownBy(this::save)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("refuses with status 404: ");

        assertThat(file).doesNotExist();
    }

    @Test
    void shouldReportAMissingFolder() {
        Path folder = directory.resolve("missing");
        file = folder.resolve("backup");

        assertThatThrownBy(this::save).hasMessage("There is no folder " + folder + "; create it first");
        assertThat(requests).isEmpty();
    }

    @Test
    void shouldRefuseAFileThatIsNoBackup() throws IOException {
        Files.writeString(file, "dear diary");

        assertThatThrownBy(this::save).isInstanceOf(DamagedBackupException.class);

        assertThat(file).hasContent("dear diary");
    }

    @Test
    void shouldReplaceAFileThatEndsInsideItsFirstHeader() throws IOException {
        append("a");
        save();
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < Part.BEGIN_BYTES; length += 1 + length / 4) {
            Files.write(file, Arrays.copyOf(whole, length));
            save();
            assertThat(file).hasBinaryContent(whole);
        }
    }

    @Test
    void shouldNeitherChangeNorDiscardAFileThatAppearedMeanwhile() throws IOException {
        try (FileTail tail = new FileTail(file, 0, 0)) {
            Files.writeString(file, "dear diary");

            assertThatThrownBy(() -> tail.write(1)).hasMessageContaining("Another process has written");
            tail.discard();
        }

        assertThat(file).hasContent("dear diary");
    }

    private BackupFile.Content save() throws IOException {
        return new Save(source(), records -> {}).to(file);
    }

    private BackupSource source() {
        return new BackupSource(node(), Optional.of("secret"), Optional.empty(), true, Duration.ofSeconds(30));
    }

    private URI node() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void answerCluster(HttpExchange exchange) throws IOException {
        String id = identity.load().currentEpoch().orElseThrow().logId().toString();
        send(exchange, showsItsLog ? 200 : 403, "{\"role\":\"PRIMARY\",\"logId\":\"" + id + "\"}");
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String query = exchange.getRequestURI().getQuery();
        requests.add(query + " " + exchange.getRequestHeaders().getFirst("Authorization"));
        long from = query == null ? log.start() : Long.parseLong(query.replace("from=", ""));
        if (from < log.start()) {
            send(exchange, 410, "{\"detail\":\"Offset " + from + " has been trimmed\",\"start\":" + log.start() + "}");
            return;
        }
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        UUID id = identity.load().currentEpoch().orElseThrow().logId();
        new BackupStream(SampleShown.of(log), identity, id, from, log.end()).write(part);
        exchange.sendResponseHeaders(200, 0);
        if (part.size() <= maxBytes) {
            exchange.getResponseBody().write(part.toByteArray());
            exchange.close();
        } else {
            OutputStream body = exchange.getResponseBody();
            body.write(part.toByteArray(), 0, maxBytes);
            body.flush();
            throw new IOException("connection closed");
        }
    }

    private void follow(UUID other) {
        identity.update(before -> before.following(
                new Epoch(other, 9), Optional.of(NODE), Optional.of(URI.create("http://a")), Optional.empty()));
    }

    private void append(String... messages) {
        for (String message : messages) {
            SampleRecords.append(log, 3, message);
        }
    }
}
