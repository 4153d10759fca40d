package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a command reports is on the disk. The flight recorder shows each fsync with its file. */
@Tag("slow")
class DurableBackupTest {

    private final Backups backups = new Backups(null, null, line -> {}, line -> {}, line -> {}, state -> {});
    private final Archives archives = new Archives(backups);

    @TempDir
    private Path folder;

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    @Test
    void shouldForceEachFileAndThenItsName() throws IOException {
        String file = folder.resolve("file").toString();
        Path archive = folder.resolve("archive");
        Path data = folder.resolve("data");
        try (SampleSource node = new SampleSource()) {
            Task toFile = () -> backups.save(() -> node.source(true), file);
            Task toArchive = () -> archives.save(node.source(true), new ArchiveBackup.Options(archive));
            node.entries = entries(0, 3, 1);
            assertThat(forced(toFile)).containsExactly("file", "", "file");
            assertThat(forced(toArchive))
                    .as("the part and the ages")
                    .containsExactly("archive/.incomplete", "archive", "archive/.incomplete", "archive");

            node.entries = entries(0, 6, 1);
            assertThat(forced(toFile)).containsExactly("file", "file");
            toArchive.run();
        }
        assertThat(forced(() -> archives.copy(new ArchiveCopy(archive, Range.ALL, folder.resolve("copy")))))
                .containsExactly("copy/.incomplete", "copy", "copy/.incomplete", "copy");
        assertThat(forced(() -> archives.prune(
                        new Prune(archive, new Cutoff(Age.of("0s"), 99_000, true), false), question -> true)))
                .as("the rules and the new beginning")
                .containsExactly("archive/.incomplete", "archive", "archive/.incomplete", "archive");
        assertThat(forced(() -> backups.restore(file, data, null)))
                .anyMatch(name -> name.endsWith(".log"))
                .contains("data/identity.new");
        assertThat(forced(() -> backups.salvage(data, folder.resolve("salvaged").toString())))
                .startsWith("salvaged", "");
    }

    /** The paths in the folder that a task forces, in order. */
    private List<String> forced(Task task) throws IOException {
        Path events = folder.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            task.run();
            recording.stop();
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(String.valueOf(event.getString("path"))))
                .filter(path -> path.startsWith(folder))
                .map(path -> folder.relativize(path).toString())
                .toList();
    }
}
