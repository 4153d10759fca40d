package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An implementation of others reads the evidence: the library of Go's checksum database, as Debian installs it. */
@Timeout(120)
@Tag("exhaustive")
class GoChecksumDatabaseTest {

    private static final Path GOPATH = Path.of("/usr/share/gocode");
    private static final long SIZE = 70_000;

    @TempDir
    private static Path folder;

    private static SampleEvidence sample;

    /** By size. */
    private static final Map<Long, Path> CHECKPOINTS = new TreeMap<>();

    private record Result(int status, String output) {}

    @BeforeAll
    static void buildAndSeal() throws Exception {
        assumeTrue(
                Files.isDirectory(GOPATH.resolve("src/golang.org/x/mod/sumdb")) && Files.exists(Path.of("/usr/bin/go")),
                "golang-go and golang-golang-x-mod-dev are installed");
        ProcessBuilder go = new ProcessBuilder(
                        "/usr/bin/go",
                        "build",
                        "-o",
                        folder.resolve("sumdbcheck").toString())
                .directory(ProjectRoot.resolve("clients/cli/src/test/go/sumdbcheck")
                        .toFile());
        go.environment()
                .putAll(Map.of(
                        "GOPATH",
                        GOPATH.toString(),
                        "GO111MODULE",
                        "off",
                        "GOFLAGS",
                        "-buildvcs=false",
                        "GOCACHE",
                        folder.resolve("cache").toString()));
        assertThat(run(go)).isEqualTo(new Result(0, ""));

        sample = SampleEvidence.in(folder);
        for (long size : List.of(1L, 7L, 256L, 1_000L, 65_536L, SIZE)) {
            sample.seal(sample.open().size(), size);
            CHECKPOINTS.put(size, file(sample.open().checkpoint().note()));
        }
    }

    @Test
    void shouldComputeTheSameRootAndTiles() throws Exception {
        assertThat(go("tree", sample.directory())).isEqualTo(new Result(0, SIZE + "\n"));

        Map<String, String> causes = Map.of("tile/entries/100", "another root", "tile/1/000", "wrong hashes");
        for (Map.Entry<String, String> cause : causes.entrySet()) {
            Path tile = sample.directory().resolve(cause.getKey());
            byte[] sound = Files.readAllBytes(tile);
            byte[] changed = sound.clone();
            changed[20] ^= 1;
            Files.write(tile, changed);
            Result result = go("tree", sample.directory());
            Files.write(tile, sound);
            assertRejected(result, cause.getValue());
        }
    }

    @Test
    void shouldMakeTheSameSignatureWithOurPrivateKey() throws Exception {
        String note = Files.readString(CHECKPOINTS.get(SIZE));

        assertThat(go("sign", CHECKPOINTS.get(SIZE), sample.keyFile())).isEqualTo(new Result(0, note));
        assertRejected(go("sign", file(note.replace("\n70000\n", "\n70001\n")), sample.keyFile()), "invalid signature");
    }

    @Test
    void shouldAcceptReceiptsAndRejectChangedOnes() throws Exception {
        for (long index : List.of(0L, 255L, 256L, 4_711L, 65_535L, 65_536L, SIZE - 1)) {
            String receipt = sample.open().receipt(index);
            byte[] leaf = SampleEvidence.leaf(index).bytes();
            List<String> lines = receipt.lines().toList();
            Map<String, String> changes = Map.of(
                    lines.get(1),
                            "extra "
                                    + SavedText.base64(
                                            Leaf.of(index, 0, "", "other").bytes()),
                    lines.get(2), "index " + (index ^ 1),
                    lines.get(3), lines.get(4));

            assertThat(go("receipt", file(receipt))).isEqualTo(new Result(0, new String(leaf, UTF_8)));
            for (Map.Entry<String, String> change : changes.entrySet()) {
                assertRejected(go("receipt", file(receipt.replace(change.getKey(), change.getValue()))), "proof");
            }
        }
    }

    @Test
    void shouldAcceptConsistencyProofsAndRejectChangedOnes() throws Exception {
        TiledTree tree = sample.open().tree();
        for (long size : CHECKPOINTS.keySet()) {
            for (long old :
                    CHECKPOINTS.keySet().stream().filter(other -> other < size).toList()) {
                List<byte[]> proof = new ArrayList<>(Proofs.consistency(tree, old, size));
                assertThat(consistency(old, size, proof)).isEqualTo(new Result(0, ""));

                proof.set(0, Merkle.sha256(proof.get(0)));
                assertRejected(consistency(old, size, proof), "proof");
            }
        }
    }

    private static Result consistency(long old, long size, List<byte[]> proof) throws Exception {
        List<Object> arguments = new ArrayList<>(List.of(CHECKPOINTS.get(old), CHECKPOINTS.get(size)));
        proof.forEach(hash -> arguments.add(SavedText.base64(hash)));
        return go("consistency", arguments.toArray());
    }

    private static void assertRejected(Result result, String cause) {
        assertThat(result.output()).contains(cause);
        assertThat(result.status()).isEqualTo(1);
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "text", ""), text);
    }

    private static Result go(String command, Object... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                folder.resolve("sumdbcheck").toString(),
                command,
                sample.verifier().toString()));
        List.of(arguments).forEach(argument -> line.add(argument.toString()));
        return run(new ProcessBuilder(line));
    }

    private static Result run(ProcessBuilder builder) throws Exception {
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
