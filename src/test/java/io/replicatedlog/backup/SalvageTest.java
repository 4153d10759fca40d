package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.DirectoryDisk;
import io.replicatedlog.log.Disk;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.SegmentedLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SalvageTest {

    @TempDir
    private Path folder;

    private Path data;
    private List<Entry> written;
    private List<Entry> salvaged;

    @Test
    void shouldLoseOnlyTheEntriesWithADamagedByte() {
        Seeds.each(40, random -> {
            write(random, 0);
            int flips = 1 + random.nextInt(3);
            for (int i = 0; i < flips; i++) {
                Path file = segments().get(random.nextInt(segments().size()));
                byte[] bytes = Files.readAllBytes(file);
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                Files.write(file, bytes);
            }

            List<String> lost = salvage();

            List<Entry> missing = new ArrayList<>(written);
            missing.removeAll(salvaged);
            assertThat(salvaged).hasSameSizeAs(written);
            assertThat(missing).hasSizeBetween(1, flips).allSatisfy(entry -> {
                assertThat(salvaged.get((int) entry.offset()).message()).isEmpty();
                assertThat(String.join(" ", lost).split(" ")).contains(Long.toString(entry.offset()));
            });
        });
    }

    @Test
    void shouldKeepTheOffsetsAroundAnUnreadableFileAndACutEndAndLeaveOutWhatIsTrimmed() throws IOException {
        write(new Random(1), 3);
        List<Path> files = segments();
        Files.delete(files.get(1));
        Files.createDirectory(files.get(1));
        Path last = files.get(files.size() - 1);
        Files.write(last, Arrays.copyOf(Files.readAllBytes(last), (int) Files.size(last) - 1));
        long end = written.get(written.size() - 1).offset() + 1;

        assertThat(salvage())
                .containsExactly(
                        "Lost, and empty in the backup: offsets " + first(files.get(1)) + " to "
                                + (first(files.get(2)) - 1),
                        "Lost, and empty in the backup: offset " + (end - 1));
        assertThat(salvaged).hasSameSizeAs(written).startsWith(written.get(0));
    }

    @Test
    void shouldLeaveOutAnAppendThatACrashHasTorn() throws IOException {
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            log.append(1, 0, new byte[0], List.of("whole".getBytes(UTF_8)));
            log.append(1, 0, new byte[0], List.of("debit".getBytes(UTF_8), "credit".getBytes(UTF_8)));
        }
        Files.deleteIfExists(data.resolve("durable"));
        Path file = segments().get(0);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

        assertThat(salvage()).containsExactly("Left out, because its end is missing: the append at offset 1");
        assertThat(salvaged).extracting(Entry::message).containsExactly("whole");
    }

    @Test
    void shouldRefuseAnotherFolder() {
        assertThatThrownBy(() -> Salvage.run(folder, OutputStream.nullOutputStream()))
                .hasMessageContaining("not a data directory");
    }

    private void write(Random random, long start) throws IOException {
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            for (int i = 0; i < 30; i++) {
                byte[] message = ("message " + i).getBytes(UTF_8);
                log.append(
                        1 + i / 7,
                        i,
                        RecordFormat.label("k" + i, "s"),
                        Collections.nCopies(1 + random.nextInt(4), message));
            }
            log.force();
            log.trim(start);
            written = SampleRecords.list(log);
        }
    }

    private List<String> salvage() throws IOException {
        Path backup = folder.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            Salvage.Result result = Salvage.run(data, out);
            salvaged = new ArrayList<>();
            assertThat(BackupFile.finished(backup, records -> records.forEach(salvaged::add)))
                    .isEqualTo(result.content());
            return result.lost();
        }
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static long first(Path segment) {
        return Long.parseLong(segment.getFileName().toString().replace(".log", ""));
    }
}
