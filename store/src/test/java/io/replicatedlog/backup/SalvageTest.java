package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SalvageTest {

    /** The offset of an entry whose message contains a record. */
    private static final int CARRIER = 5;

    /** The length field of that entry is 2,048 + 64. */
    private static final int CARRIER_BYTES = 2048 + 64 + Integer.BYTES - RecordFormat.HEADER_BYTES;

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

    /** The log has two appends, of two and three entries, in different epochs. */
    @ParameterizedTest
    @CsvSource({"0, 1", "1, 3", "2, 4"})
    void shouldKeepTheAppendAndTheEpochOfALostEntry(int from, int until) throws IOException {
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            log.append(1, 10, new byte[0], Collections.nCopies(2, "plain".getBytes(UTF_8)));
            log.append(2, 20, new byte[0], Collections.nCopies(3, "plain".getBytes(UTF_8)));
            log.force();
            written = SampleRecords.list(log);
        }
        byte[] bytes = Files.readAllBytes(segments().get(0));
        for (int offset = from; offset < until; offset++) {
            bytes[position(offset) + RecordFormat.HEADER_BYTES] ^= 1;
        }
        Files.write(segments().get(0), bytes);

        salvage();

        assertThat(salvaged)
                .usingRecursiveFieldByFieldElementComparatorOnFields("epoch", "group")
                .isEqualTo(written);
        assertThat(salvaged.subList(from, until))
                .allMatch(blank -> blank.message().isEmpty() && blank.timestamp() == 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldLeaveOutAnAppendThatACrashHasTorn(int entries) throws IOException {
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            log.append(1, 0, new byte[0], List.of("whole".getBytes(UTF_8)));
            log.append(1, 0, new byte[0], Collections.nCopies(entries, "torn".getBytes(UTF_8)));
        }
        Files.deleteIfExists(data.resolve("durable"));
        Path file = segments().get(0);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

        assertThat(salvage()).containsExactly("Left out, because its end is missing: the append at offset 1");
        assertThat(salvaged).extracting(Entry::message).containsExactly("whole");
    }

    /** The last entry of the append at the offsets 1 to 3 is missing. */
    @ParameterizedTest
    @CsvSource({"1, w", "2, w|a|b|", "4, w|a|b|"})
    void shouldCompleteAnAppendOnlyIfAPartOfItWasDurable(int durable, String messages) throws IOException {
        List<Entry> entries = new ArrayList<>(SampleRecords.entries(0, 1, "w"));
        entries.addAll(SampleRecords.together(1, 1, "a", "b", "c"));
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
            log.append(SampleRecords.records(entries.subList(0, durable)));
            log.force();
        }
        Files.write(segments().get(0), SampleRecords.encode(entries.subList(0, 3)));

        salvage();

        assertThat(salvaged).extracting(Entry::message).containsExactly(messages.split("\\|", -1));
    }

    @Test
    void shouldLeaveOutEntriesOfALowerEpochThatATruncationHasLeft() throws IOException {
        byte[] first = {};
        for (long epoch : new long[] {2, 1}) {
            data = Files.createTempDirectory(folder, "data");
            try (Disk disk = new DirectoryDisk(data);
                    SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1024, 0))) {
                for (int i = 0; i < 6; i++) {
                    log.append(
                            epoch,
                            0,
                            new byte[0],
                            List.of(Long.toString(epoch).repeat(400).getBytes(UTF_8)));
                }
                log.force();
            }
            first = epoch == 2 ? Files.readAllBytes(segments().get(0)) : first;
        }
        Files.write(segments().get(0), first);

        assertThat(salvage()).anyMatch(line -> line.startsWith("Lost"));
        assertThat(salvaged).extracting(Entry::message).containsOnly("2".repeat(400), "");
    }

    @Test
    void shouldTakeNoRecordFromAMessageWhicheverBitOfItsEntryFlips() throws IOException {
        for (int forgedOffset : new int[] {CARRIER + 1, CARRIER + 30}) {
            byte[] whole = writeWithForgery(50, forgedOffset);
            for (int bit = 0; bit < 8 * RecordFormat.HEADER_BYTES; bit++) {
                byte[] bytes = whole.clone();
                bytes[position(CARRIER) + bit / 8] ^= (byte) (1 << bit % 8);
                Files.write(segments().get(0), bytes);

                assertThat(salvage())
                        .as("bit %d", bit)
                        .containsExactly("Lost, and empty in the backup: offset " + CARRIER);
                assertIntactExcept(CARRIER);
            }
        }
    }

    @Test
    void shouldTakeNoRecordFromAMessageWhereverItsWriteIsTorn() throws IOException {
        byte[] whole = writeWithForgery(CARRIER + 1, CARRIER + 1);
        for (boolean isZeroed : new boolean[] {false, true}) {
            for (int length = whole.length - 150; length < whole.length; length++) {
                Files.write(
                        segments().get(0),
                        Arrays.copyOf(Arrays.copyOf(whole, length), isZeroed ? whole.length : length));

                List<String> lines = salvage();

                assertIntactExcept(CARRIER);
                if (length == whole.length - 1 && !isZeroed) {
                    assertThat(lines)
                            .anyMatch(line -> line.startsWith("Doubtful, and left out: records with offset 6,"));
                }
            }
        }
    }

    @Test
    void shouldPreferRecordsThatLeadToTheEndAfterAWipedHeader() throws IOException {
        byte[] bytes = writeWithForgery(50, CARRIER + 30);
        wipeHeader(bytes, CARRIER);
        Files.write(segments().get(0), bytes);

        assertThat(salvage())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("Doubtful, and left out: records with offset 35,");
        assertIntactExcept(CARRIER);
    }

    @Test
    void shouldKeepAndListTheRecordsBetweenTwoWipedHeaders() throws IOException {
        byte[] bytes = writeWithForgery(50, CARRIER + 30);
        wipeHeader(bytes, CARRIER);
        wipeHeader(bytes, 45);
        Files.write(segments().get(0), bytes);

        assertThat(salvage())
                .anyMatch(line -> line.startsWith("Doubtful, and in the backup: records with offsets 6 to 44,"));
        assertIntactExcept(CARRIER, 45);
    }

    @Test
    void shouldProveTheRecordsAfterAnOverwrittenLengthByTheChecksum() throws IOException {
        byte[] bytes = writeWithForgery(50, CARRIER + 1);
        bytes[position(CARRIER) + 1] = 0x7F;
        Files.write(segments().get(0), Arrays.copyOf(bytes, bytes.length - 1));

        salvage();

        assertIntactExcept(CARRIER, 49);
    }

    /** Writes one segment. The message of the entry {@link #CARRIER} has a valid record shortly before its end. */
    private byte[] writeWithForgery(int count, long forgedOffset) throws IOException {
        byte[] forged = RecordFormat.encode(new Entry(forgedOffset, 1, 0, "", "forged"));
        byte[] carrier = new byte[CARRIER_BYTES];
        Arrays.fill(carrier, (byte) 'x');
        // After 2,048 bytes of the record, so that one flipped bit makes its length point to the forgery.
        System.arraycopy(forged, 0, carrier, 2048 + Integer.BYTES - RecordFormat.HEADER_BYTES, forged.length);
        data = Files.createTempDirectory(folder, "data");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(1 << 20, 0))) {
            for (int offset = 0; offset < count; offset++) {
                log.append(1, 0, new byte[0], List.of(offset == CARRIER ? carrier : "plain".getBytes(UTF_8)));
            }
            log.force();
            written = SampleRecords.list(log);
        }
        return Files.readAllBytes(segments().get(0));
    }

    private static int position(int offset) {
        return offset * (RecordFormat.HEADER_BYTES + "plain".length())
                + (offset > CARRIER ? CARRIER_BYTES - "plain".length() : 0);
    }

    private static void wipeHeader(byte[] segment, int offset) {
        Arrays.fill(segment, position(offset), position(offset) + RecordFormat.HEADER_BYTES, (byte) 0);
    }

    private void assertIntactExcept(int... lost) {
        List<String> expected =
                new ArrayList<>(written.stream().map(Entry::message).toList());
        Arrays.stream(lost).forEach(offset -> expected.set(offset, ""));
        assertThat(salvaged.stream().map(Entry::message).toList()).isEqualTo(expected);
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
