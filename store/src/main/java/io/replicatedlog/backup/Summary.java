package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The times and the erasures of the records of one part. Not thread-safe.
 *
 * <p>A read must know all later erasures, and must not read years of parts for that. So a file {@code PART.erasures} repeats
 * those of a part: one selection on each line, then a checksum. Without an intact one, a read takes them from the part.
 */
final class Summary {

    private final List<Erasure> erasures = new ArrayList<>();
    private long earliestMs = Long.MAX_VALUE;
    private long latestMs = Long.MIN_VALUE;

    void add(Records records) {
        for (long offset = records.first(); offset < records.end(); offset++) {
            earliestMs = Math.min(earliestMs, records.timestampAt(offset));
            latestMs = Math.max(latestMs, records.timestampAt(offset));
            if (records.kindAt(offset) == Entry.Kind.ERASURE) {
                records.entryAt(offset).asErasure().ifPresent(erasures::add);
            }
        }
    }

    long earliestMs() {
        return earliestMs;
    }

    long latestMs() {
        return latestMs;
    }

    List<Erasure> erasures() {
        return erasures;
    }

    static Path listOf(Path part) {
        return part.resolveSibling(part.getFileName() + ".erasures");
    }

    static byte[] encode(Path part, List<Erasure> erasures) {
        StringBuilder text = new StringBuilder();
        erasures.forEach(erasure -> text.append(erasure.message("")).append('\n'));
        CRC32C crc = new CRC32C();
        crc.update((part.getFileName() + "\n" + text).getBytes(UTF_8));
        return text.append(crc.getValue()).append('\n').toString().getBytes(UTF_8);
    }

    /** The erasures in the list of a part; empty if the list is missing or damaged. */
    static Optional<List<Erasure>> listed(Path part) throws IOException {
        try {
            String text = new String(Files.readAllBytes(listOf(part)), UTF_8);
            return Optional.of(text.lines()
                            .flatMap(line -> Erasure.parse(Long.MAX_VALUE, line).stream())
                            .toList())
                    .filter(erasures -> text.equals(new String(encode(part, erasures), UTF_8)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
