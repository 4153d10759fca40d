package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.erasure;
import static io.replicatedlog.backup.SampleArchive.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.released.Release;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each part has four entries, and an entry's time in seconds is its offset. An erasure is due after 100 seconds. */
class RewriteTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final Age AGE = Age.of("100s");
    private static final long LATE_S = 1_000;

    private final List<String> notes = new ArrayList<>();
    private final Backups reports = new Backups(null, null, notes::add, notes::add, line -> {}, state -> {});
    private final List<Entry> log = new ArrayList<>(entries(0, 24, 1));

    @TempDir
    private Path folder;

    private Path archive;

    @BeforeEach
    void write() throws IOException {
        archive = folder.resolve("archive");
        log.set(1, message(1, 1, "customer-1", "<name>"));
        log.set(2, message(2, 1, "mail-1", "<prefix>"));
        log.set(9, message(9, 1, "s", "<offset>"));
        log.set(10, message(10, 1, "failed:a", "{\"stream\":\"customer-1\",\"offset\":1,\"error\":\"<copy>\"}"));
        log.set(13, message(13, 1, "failed:b", "{\"stream\":\"failed:a\",\"offset\":10,\"error\":\"<chain>\"}"));
        log.set(14, message(14, 1, "mail-2", "<young>"));
        log.set(16, erasure(16, 1, new Erasure("customer-1", 16)));
        log.set(18, erasure(18, 1, new Erasure("mail-*", 12)));
        log.set(20, erasure(20, 1, Erasure.ofEntry(9)));
        log.set(21, message(21, 1, "customer-1", "<later>"));
        SampleArchive.add(archive, LOG, log, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "115, name prefix offset copy chain young later",
        "116, prefix offset young later",
        "118, offset young later",
        "120, young later"
    })
    void shouldRemoveOnlyTheMessagesOfDueErasures(long nowS, String left) throws IOException {
        rewrite(archive, nowS);

        assertThat(marks(archive)).containsExactly(left.split(" "));
        new Archives(reports).check(archive);
    }

    @Test
    void shouldReplaceOnlyTheAffectedPartsAndListThemUntilTheUpload() throws IOException {
        List<Object> before = fileKeys();
        rewrite(archive, 116);
        rewrite(archive, 118);

        assertThat(fileKeys()).containsSubsequence(before.get(1), before.get(4), before.get(5));
        assertThat(Files.readAllLines(archive.resolve(".rewritten"))).containsExactly(name(0), name(2), name(3));
        assertThat(marks(archive)).containsExactly("offset", "young", "later");
    }

    @Test
    void shouldFinishAfterAKillAtEveryStep() throws IOException {
        List<Path> killed = new ArrayList<>();
        rewrite(archive, LATE_S, () -> killed.add(copy(archive, "killed-" + killed.size())));

        assertThat(killed).hasSize(2 + 3 * 4 + 2);
        for (Path left : killed) {
            new Archives(reports).check(left);
            new Archives(reports).restore(left, Range.ALL, Path.of(left + "-restored"), null);
            assertThat(marks(Path.of(left + "-restored"))).contains("young").doesNotContain("name", "prefix", "offset");

            rewrite(left, LATE_S);
            assertThat(marks(left)).containsExactly("young", "later");
            assertThat(SampleArchive.read(left)).isEqualTo(SampleArchive.read(archive));
            assertThat(left.resolve(".rewritten")).hasSameTextualContentAs(archive.resolve(".rewritten"));
        }
    }

    @Test
    void shouldKeepThePartIfAWriteFails() throws IOException {
        int[] steps = {0};
        assertThatThrownBy(() -> rewrite(archive, LATE_S, () -> {
                    if (++steps[0] == 4) {
                        throw new UncheckedIOException(new IOException("No space left on device"));
                    }
                }))
                .hasMessageContaining("No space");

        assertThat(SampleArchive.read(archive)).isEqualTo(log);
        assertThat(archive.resolve(".incomplete")).doesNotExist();
    }

    @Test
    void shouldReadNoPartThatNoNewErasureCanReach() throws IOException {
        rewrite(archive, LATE_S);
        spoil(0);
        spoil(2);
        rewrite(archive, LATE_S + 1);
        add(erasure(24, 1, new Erasure("mail-*", 24)));
        rewrite(archive, LATE_S + 2);
        assertThat(marks(archive)).containsExactly("later");

        add(erasure(25, 1, new Erasure("customer-*", 25)));
        assertThatThrownBy(() -> rewrite(archive, LATE_S + 3))
                .isNotInstanceOf(ArchiveException.class)
                .hasMessageContainingAll("erased messages may remain", name(0));
        assertThat(marks(archive)).isEmpty();
        assertThatThrownBy(() -> rewrite(archive, LATE_S + 4)).hasMessageContaining(name(0));
    }

    @Test
    void shouldRewriteAPartThatComesBack() throws IOException {
        Path first = part(0);
        Path inBucket = Files.move(first, folder.resolve("in-bucket"));
        rewrite(archive, LATE_S);
        assertThat(notes).anyMatch(note -> note.contains("may remain in the parts before offset 4"));

        Files.move(inBucket, first);
        rewrite(archive, LATE_S);
        assertThat(marks(archive)).containsExactly("young", "later");
    }

    @Test
    void shouldLetAReaderFinishAPartThatIsReplaced() throws IOException {
        List<Entry> read = new ArrayList<>();
        Archive.open(archive).read(Archive.Selection.from(0), (previousEpoch, records) -> {
            records.forEach(read::add);
            rewrite(archive, LATE_S);
        });

        assertThat(read).hasSameSizeAs(log).startsWith(log.get(0), log.get(1));
        assertThat(marks(archive)).containsExactly("young", "later");
    }

    @Test
    void shouldNotWaitForAnErasureFromTheFuture() throws IOException {
        add(erasureAt(24, Long.MAX_VALUE / 2, "mail-*"));
        add(erasure(25, 1, new Erasure("customer-1", 25)));
        rewrite(archive, 124);
        assertThat(marks(archive)).containsExactly("young", "later");

        rewrite(archive, 125);
        assertThat(marks(archive)).isEmpty();
    }

    @Test
    void shouldRewriteInABackupUnlessTheAgeIsForever() throws IOException {
        log.add(erasureAt(24, System.currentTimeMillis(), "mail-*"));
        try (SampleSource node = new SampleSource()) {
            node.entries = log;
            new Archives(reports).save(node.source(true), archive, false, Optional.empty(), Age.FOREVER);
            assertThat(marks(archive)).hasSize(7);
            new Archives(reports).save(node.source(true), archive, false, Optional.of(Age.FOREVER), Age.of("14d"));
            assertThat(marks(archive)).containsExactly("young", "later");
            new Archives(reports).save(node.source(true), archive, false, Optional.empty(), Age.of("0s"));
            assertThat(marks(archive)).containsExactly("later");
        }
    }

    @Test
    void shouldTakeTheTimeOfANodeWhoseClockIsEarlier() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("http://127.0.0.1:" + node.getLocalPort());
            FutureTask<Long> now = new FutureTask<>(new BackupSource(
                    url, Optional.empty(), Optional.empty(), true, Duration.ofSeconds(30))::earlierClockMs);
            new Thread(now).start();
            try (Socket call = node.accept()) {
                call.getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nDate: Thu, 01 Jan 1970 00:01:00 GMT\r\nContent-Length: 0\r\n\r\n"
                                .getBytes(UTF_8));
                assertThat(now.get()).isBetween(60_000L, 62_000L);
            }
        }
    }

    static Stream<Release> releases() {
        return Release.WITH_ERASURES.andLater();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldRewriteTheArchiveOfARelease(Release release) throws IOException {
        Path old = copy(release.file("data/archive"), "old");
        Erasures erasures = Archive.open(old).erasures(0);
        List<Entry> shown = new ArrayList<>();
        Archive.open(old)
                .read(
                        Archive.Selection.from(0),
                        (epoch, records) -> erasures.applyWithCopies(records).forEach(shown::add));
        assertThat(SampleArchive.read(old)).isNotEqualTo(shown);

        rewrite(old, Integer.MAX_VALUE);

        assertThat(SampleArchive.read(old)).isEqualTo(shown);
        new Archives(reports).check(old);
    }

    private void rewrite(Path directory, long nowS) throws IOException {
        rewrite(directory, nowS, () -> {});
    }

    private void rewrite(Path directory, long nowS, Runnable afterStep) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, 1, Long.MAX_VALUE, afterStep)) {
            new Rewrite(directory, writer, Archive.open(directory), reports).run(AGE, () -> nowS * 1_000);
        }
    }

    private void add(Entry entry) throws IOException {
        SampleArchive.add(archive, LOG, List.of(entry), 1);
    }

    private static Entry erasureAt(long offset, long ms, String streams) {
        String message = new Erasure(streams, offset).message("");
        return new Entry(
                offset, 1, ms, 0, "", Erasure.STREAM, RecordFormat.UNKNOWN_PREVIOUS, message, Entry.Kind.ERASURE, "");
    }

    /** Damages a part in a way that only reading it shows. */
    private void spoil(int index) throws IOException {
        Path part = part(index);
        FileTime time = Files.getLastModifiedTime(part);
        Files.write(part, new byte[(int) Files.size(part)]);
        Files.setLastModifiedTime(part, time);
    }

    private Path part(int index) throws IOException {
        return Archive.open(archive).parts().get(index).file();
    }

    private String name(int index) throws IOException {
        return part(index).getFileName().toString();
    }

    private List<Object> fileKeys() throws IOException {
        List<Object> keys = new ArrayList<>();
        for (PartFile part : Archive.open(archive).parts()) {
            BasicFileAttributes file = Files.readAttributes(part.file(), BasicFileAttributes.class);
            keys.add(file.fileKey() + " " + file.lastModifiedTime());
        }
        return keys;
    }

    /** The words in angle brackets, in all files of a directory. */
    private static List<String> marks(Path directory) throws IOException {
        return Pattern.compile("(?<=<)[a-z]{4,}(?=>)")
                .matcher(String.join("", SampleArchive.files(directory).values()))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private Path copy(Path directory, String name) {
        try (Stream<Path> files = Files.list(directory)) {
            Path copy = Files.createDirectory(folder.resolve(name));
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()), COPY_ATTRIBUTES);
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
