package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.erasure;
import static io.replicatedlog.backup.SampleArchive.message;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.released.Release;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each part has four entries. */
class RewriteTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final long ALL = Long.MAX_VALUE;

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
        "16, name prefix offset copy chain young later",
        "17, prefix offset young later",
        "19, offset young later",
        "21, young later"
    })
    void shouldRemoveOnlyTheMessagesOfDueErasures(long dueEnd, String left) throws IOException {
        rewrite(archive, dueEnd);

        assertThat(marks(archive)).containsExactly(left.split(" "));
        new Archives(reports).check(archive);
    }

    @Test
    void shouldReplaceOnlyTheAffectedPartsAndListThemUntilTheUpload() throws IOException {
        List<Object> before = fileKeys();
        rewrite(archive, 17);
        rewrite(archive, 19);

        assertThat(fileKeys()).containsSubsequence(before.get(1), before.get(4), before.get(5));
        assertThat(Files.readAllLines(archive.resolve(".rewritten"))).containsExactly(name(0), name(2), name(3));
        assertThat(marks(archive)).containsExactly("offset", "young", "later");
    }

    @Test
    void shouldFinishAfterAKillAtEveryStep() throws IOException {
        List<Path> killed = new ArrayList<>();
        rewrite(archive, ALL, () -> killed.add(copy(archive, "killed-" + killed.size())));

        assertThat(killed).hasSize(2 + 2 + 3 * 4 + 2 + 2);
        for (Path left : killed) {
            new Archives(reports).check(left);
            new Archives(reports).restore(left, Range.ALL, Path.of(left + "-restored"), null);
            assertThat(marks(Path.of(left + "-restored"))).contains("young").doesNotContain("name", "prefix", "offset");

            rewrite(left, ALL);
            assertThat(marks(left)).containsExactly("young", "later");
            assertThat(SampleArchive.read(left)).isEqualTo(SampleArchive.read(archive));
            assertThat(left.resolve(".rewritten")).hasSameTextualContentAs(archive.resolve(".rewritten"));
        }
    }

    @Test
    void shouldKeepThePartIfAWriteFails() throws IOException {
        int[] steps = {0};
        assertThatThrownBy(() -> rewrite(archive, ALL, () -> {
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
        rewrite(archive, ALL);
        spoil(0);
        spoil(2);
        rewrite(archive, ALL);
        add(erasure(24, 1, new Erasure("mail-*", 24)));
        rewrite(archive, ALL);
        assertThat(marks(archive)).containsExactly("later");

        add(erasure(25, 1, new Erasure("customer-*", 25)));
        assertThatThrownBy(() -> rewrite(archive, ALL))
                .isNotInstanceOf(ArchiveException.class)
                .hasMessageContainingAll("erased messages may remain", name(0));
        assertThat(marks(archive)).isEmpty();
        assertThatThrownBy(() -> rewrite(archive, ALL)).hasMessageContaining(name(0));
    }

    @Test
    void shouldRewriteAPartThatComesBack() throws IOException {
        Path first = part(0);
        Path inBucket = Files.move(first, folder.resolve("in-bucket"));
        assertThatThrownBy(() -> rewrite(archive, ALL)).hasMessageContaining("from offset 0 to before 4");

        Files.move(inBucket, first);
        rewrite(archive, ALL);
        assertThat(marks(archive)).containsExactly("young", "later");
    }

    @Test
    void shouldLetAReaderFinishAPartThatIsReplaced() throws IOException {
        List<Entry> read = new ArrayList<>();
        Archive.open(archive).read(Archive.Selection.from(0), (previousEpoch, records) -> {
            records.forEach(read::add);
            rewrite(archive, ALL);
        });

        assertThat(read).hasSameSizeAs(log).startsWith(log.get(0), log.get(1));
        assertThat(marks(archive)).containsExactly("young", "later");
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

        rewrite(old, ALL);

        assertThat(SampleArchive.read(old)).isEqualTo(shown);
        new Archives(reports).check(old);
    }

    private void rewrite(Path directory, long dueEnd) throws IOException {
        rewrite(directory, dueEnd, () -> {});
    }

    private void rewrite(Path directory, long dueEnd, Runnable afterStep) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, 1, Long.MAX_VALUE, afterStep)) {
            new Rewrite(directory, writer, Archive.open(directory), reports).run(Math.min(dueEnd, writer.end()));
        }
    }

    private void add(Entry entry) throws IOException {
        SampleArchive.add(archive, LOG, List.of(entry), 1);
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
