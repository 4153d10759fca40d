package io.replicatedlog.cli.audit;

import static org.assertj.core.api.Assertions.fail;

import io.replicatedlog.log.Entry.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Evidence whose leaves follow from their offsets. */
record SampleEvidence(Path directory, Path keyFile, VerifierKey verifier) {

    static SampleEvidence in(Path folder) throws IOException {
        Path directory = Files.createDirectories(folder).resolve("evidence");
        Path keyFile = folder.resolve("key");
        return new SampleEvidence(directory, keyFile, Evidence.create(directory, keyFile, "example.com/log"));
    }

    static Leaf leaf(long offset) {
        if (offset % 11 == 7) {
            return Leaf.of(
                    offset,
                    1_000 + offset,
                    "log:erasures",
                    "{\"streams\":\"order-*\",\"before\":7}",
                    "dpo",
                    Kind.ERASURE);
        }
        return Leaf.of(offset, 1_000 + offset, offset % 3 == 0 ? "" : "order-" + offset, "message " + offset)
                .by(offset % 5 == 0 ? "service " + offset : "");
    }

    SampleEvidence seal(long from, long end) throws IOException {
        try (Sealer sealer = Sealer.open(directory, keyFile, last())) {
            LongStream.range(from, end).mapToObj(SampleEvidence::leaf).forEach(sealer::add);
            sealer.commit();
        }
        return this;
    }

    LastCheckpoint last() {
        return LastCheckpoint.beside(keyFile, verifier, line -> fail(line));
    }

    Evidence open() throws IOException {
        return new Evidence(directory, verifier);
    }

    /** The paths of the files below {@code tile}, in the order of the alphabet. */
    List<String> tiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("tile"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }
}
