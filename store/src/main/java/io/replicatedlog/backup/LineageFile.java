package io.replicatedlog.backup;

import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.identity.Lineage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file {@code TIME-END-LOG.lineage}, which records that an {@link Archive} continues with another log. It is a {@link CheckedText} of the
 * version and that log's ancestors. As with an {@link AgeFile}, each change adds a file, and the one with the latest time counts.
 *
 * @param sinceMs the time of the change, in whole seconds
 * @param end the archive had the log's entries below this offset then
 */
record LineageFile(long sinceMs, long end, UUID log, Lineage lineage) {

    private static final Pattern NAME =
            Pattern.compile(PartFile.TIME + "-([0-9]{1,18})-" + PartFile.LOG + "\\.lineage");
    private static final String VERSION = "1\n";

    /**
     * Empty for a file with another name.
     *
     * @throws ArchiveException if the file is damaged
     */
    static Optional<LineageFile> read(Path file) throws IOException {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        String text = CheckedText.decode(Files.readAllBytes(file))
                .filter(all -> all.startsWith(VERSION))
                .orElseThrow(
                        () -> new ArchiveException(file + " is damaged. Copy it again, or delete it and run backup"));
        return Optional.of(new LineageFile(
                PartFile.ms(name.group(1)),
                Long.parseLong(name.group(2)),
                UUID.fromString(name.group(3)),
                Lineage.parse(text.substring(VERSION.length()))));
    }

    String fileName() {
        return PartFile.time(sinceMs) + "-" + end + "-" + log + ".lineage";
    }

    byte[] content() {
        return CheckedText.encode(VERSION + lineage + "\n");
    }
}
