package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.RecordFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredLineageTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final Lineage ANCESTORS = Lineage.NONE.forked(new UUID(1, 1), 4);
    private static final Part HEADER = new Part(LOG, ANCESTORS, 0, 0, RecordFormat.VERSION);

    private final byte[] backup = SampleArchive.part(HEADER, SampleArchive.entries(0, 9, 1));

    @TempDir
    Path folder;

    @Test
    void aFileAndAPipePassTheirAncestorsOn() throws IOException {
        Restore.run(Files.write(folder.resolve("file"), backup), folder.resolve("a"));
        Restore.run(new ByteArrayInputStream(backup), folder.resolve("b"), _ -> {});

        assertThat(SampleArchive.lineageOf(folder.resolve("a")))
                .isEqualTo(SampleArchive.lineageOf(folder.resolve("b")))
                .isEqualTo(ANCESTORS.forked(LOG, 9));
    }

    @Test
    void aPartialRestoreOfACopyForksAtItsEnd() throws IOException {
        Archives archives = new Archives(new Backups(null, null, _ -> {}, _ -> {}, _ -> {}, _ -> {}));
        archives.copy(new ArchiveCopy(Files.write(folder.resolve("file"), backup), Range.ALL, folder.resolve("copy")));

        Range range = new Range(OptionalLong.of(1), OptionalLong.of(3), OptionalLong.empty());
        archives.restore(folder.resolve("copy"), range, folder.resolve("a"), null);

        assertThat(SampleArchive.lineageOf(folder.resolve("a"))).hasToString("3/" + new UUID(1, 1) + ",3/" + LOG);
    }

    @Test
    void everyByteOfTheHeaderIsChecked() {
        for (int at = 0; at < HEADER.encode().limit(); at++) {
            byte[] damaged = backup.clone();
            damaged[at] ^= 0x20;

            assertThatThrownBy(() -> BackupFile.read(Files.write(folder.resolve("file"), damaged), _ -> {}))
                    .isInstanceOf(DamagedBackupException.class);
        }
    }
}
