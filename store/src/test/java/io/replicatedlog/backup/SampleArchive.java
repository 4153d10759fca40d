package io.replicatedlog.backup;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Writes entries into an archive without a node. */
public final class SampleArchive {

    private SampleArchive() {}

    /** @param partBytes the size from which a part ends, whatever time it spans */
    public static void add(Path directory, UUID log, List<Entry> entries, long partBytes) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, partBytes, Long.MAX_VALUE)) {
            for (int i = 0; i < entries.size(); i += 4) {
                writer.add(
                        log,
                        entries.get(i).offset() == 0 ? 0 : 1,
                        records(entries.subList(i, Math.min(entries.size(), i + 4))));
            }
            writer.finish();
        }
    }

    static Records records(List<Entry> entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        entries.forEach(entry -> bytes.writeBytes(RecordFormat.encode(entry)));
        try {
            return Records.parse(entries.get(0).offset(), ByteBuffer.wrap(bytes.toByteArray()));
        } catch (CorruptRecordException e) {
            throw new IOException(e);
        }
    }
}
