package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node is told about a backup of its one entry. */
class BackupResultTest extends BackupsOfANode {

    private String stored;

    @BeforeEach
    void fill() {
        append("s", "first");
        stored = "before=1&logId=" + node.log;
    }

    @Test
    void shouldReportEachKindOfBackupOnceItIsStored() throws IOException {
        backUp();
        reports.save(() -> node.source(true), folder.resolve("file").toString());
        saveTo(new ByteArrayOutputStream());
        reports.save(() -> node.source(true), "/dev/null");

        assertThat(node.results).containsExactly(stored, stored, stored);
    }

    @Test
    void shouldReportAFailureIfNothingCanBeWritten() throws IOException {
        backUp();
        append("s", "second");
        Files.createDirectories(archive.resolve(".incomplete/in-the-way"));
        OutputStream full = OutputStream.nullOutputStream();
        full.close();

        assertThatIOException().isThrownBy(this::backUp);
        assertThatIOException().isThrownBy(() -> saveTo(full));

        assertThat(node.results).containsExactly(stored, "failed=true", "failed=true");
    }

    @Test
    void shouldReportBothIfABackupFailsAfterStoring() {
        erase("s");

        assertThatIOException().isThrownBy(() -> backUp("7y", ""));

        assertThat(node.results).containsExactly("before=2&logId=" + node.log + "&failed=true");
    }

    private void saveTo(OutputStream out) throws IOException {
        new Backups(null, out, lines::add, lines::add, line -> {}, state -> {})
                .save(() -> node.source(true), Backups.STANDARD);
    }
}
