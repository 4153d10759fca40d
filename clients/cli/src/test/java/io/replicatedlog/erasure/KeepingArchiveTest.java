package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.InProcessCommand;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The age of an archive, with the real commands and one node. The log has an entry of the year 2001, and one of today. */
class KeepingArchiveTest extends LoneNode {

    @TempDir
    private Path folder;

    private ReadServer server;

    @Override
    protected Disk disk() {
        return new SimulatedDisk(200_000);
    }

    @BeforeEach
    void fill() throws IOException {
        server = new ReadServer(() -> node);
        start();
        append("order-1", "placed");
        time.setWallClock(System.currentTimeMillis());
        append("order-1", "paid");
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void shouldRememberTheAgeThroughBackupsCopiesAndPrunes() {
        assertThat(run(0, "backup @archive/ --keep 7y")).endsWith("archive keeps its entries for 7 years\n");
        assertThat(run(0, "backup @archive/")).hasLineCount(1);
        assertThat(run(0, "copy @archive @copy")).endsWith("copy keeps its entries for 7 years\n");

        assertThat(run(1, "prune @copy --keep 7d --yes"))
                .contains("for 7 years, and --keep 7d means 7 days; nothing was deleted");
        assertThat(run(0, "prune @copy --keep 2557d --yes --trust-timestamps")).startsWith("Deleted 1 part");

        assertThat(run(0, "check @copy")).contains("from offset 1 to").endsWith("for 7 years\n");
        run(1, "prune @copy --keep 2556d --yes");
    }

    /** A locked bucket keeps each file that it ever got. */
    @Test
    void shouldChangeTheAgeOnlyByAddingAFileAlsoIfTheClockWasAhead() throws IOException {
        run(0, "backup @archive/");
        Files.createFile(folder.resolve("archive/29990101T000000Z-forever.keep"));
        assertThat(run(1, "prune @archive --keep 999y --yes")).contains("keeps its entries forever");

        assertThat(run(0, "backup @archive/ --keep 1d")).contains("kept its entries forever", "for 1 day\n");
        assertThat(run(0, "backup @archive/ --keep 24h")).doesNotContain("Until now");

        assertThat(ages("archive")).containsExactly("29990101T000000Z-forever.keep", "29990101T000001Z-1d.keep");
        assertThat(run(0, "prune @archive --keep 1d --yes --trust-timestamps")).startsWith("Deleted 1 part");
    }

    @Test
    void shouldNotShortenTheAgeOfAnArchiveThatACopyExtends() throws IOException {
        run(0, "backup @long/ --keep 10y");
        run(0, "backup @short/");
        Files.createFile(folder.resolve("short/29990101T000000Z-1y.keep"));

        assertThat(run(0, "copy @short @long")).endsWith("for 10 years\n");

        run(0, "backup @short/ --keep forever");
        assertThat(run(0, "copy @short @long")).endsWith("forever\n");
    }

    @Test
    void shouldNotChangeTheAgeInARefusedBackupOrCopy() throws IOException {
        run(0, "backup @archive/ --keep 7y");
        List<String> before = ages("archive");
        start(); // on a new disk
        append("order-1", "of another log");
        run(0, "backup @other/ --keep forever");

        assertThat(run(1, "backup @archive/ --keep 1s")).contains("is an archive of another log");
        assertThat(run(1, "copy @other @archive")).contains("is of log");

        assertThat(ages("archive")).isEqualTo(before);
    }

    /** A download lacks the names that start with a dot. */
    @Test
    void shouldRememberTheAgeOfALogWithoutEntries() throws IOException {
        start(); // on a new disk
        assertThat(run(0, "backup @archive/ --keep 7y")).contains("has no part yet");
        Files.delete(folder.resolve("archive/.lock"));
        append("order-1", "placed");

        run(0, "backup @archive/");

        assertThat(run(0, "check @archive")).endsWith("for 7 years\n");
    }

    @Test
    void shouldWarnOfPrunedEntriesUntilTheLogHasTrimmedThem() {
        run(0, "backup @archive/");
        run(0, "prune @archive --keep 7y --yes --trust-timestamps");

        assertThat(run(0, "backup @archive/"))
                .contains("lacks the entries from offset 0 to before 1, which the log still has");

        trimTo(1);
        assertThat(run(0, "backup @archive/")).hasLineCount(1);
    }

    private List<String> ages(String archive) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(archive))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".keep"))
                    .sorted()
                    .toList();
        }
    }

    private String run(int status, String line) {
        InProcessCommand result = InProcessCommand.run(
                server.url(),
                Stream.of(line.split(" "))
                        .map(word -> word.replace("@", folder + "/"))
                        .toArray(String[]::new));
        assertThat(result.status()).as("%s: %s", line, result.output()).isEqualTo(status);
        return result.output();
    }
}
