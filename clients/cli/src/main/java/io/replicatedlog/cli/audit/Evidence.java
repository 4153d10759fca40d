package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A directory of evidence, as of the checkpoint that it had when it was opened. A seal may run meanwhile. Any method throws
 * an {@link EvidenceException} if a file does not match the checkpoint. Not thread-safe.
 */
public final class Evidence {

    static final String CHECKPOINT = "checkpoint";

    /** The public key, for commands that are given none. */
    static final String VERIFIER = "verifier";

    /** The text of the {@link Runs}. The file is not signed, and only saves the time to read all leaves. */
    static final String RUNS = "runs";

    private final Path directory;
    private final VerifierKey verifier;
    private final Checkpoint checkpoint;
    private final TiledTree tree;

    /** Checks the signature and the root. */
    public Evidence(Path directory, VerifierKey verifier) throws IOException {
        Path file = existing(directory, CHECKPOINT);
        this.directory = directory;
        this.verifier = verifier;
        this.checkpoint = Checkpoint.open(SavedText.read(file) + "\n", verifier, file.toString());
        this.tree = new TiledTree(directory, checkpoint.size(), checkpoint.root());
    }

    /** The key that the directory itself names. */
    public static VerifierKey verifierOf(Path directory) throws IOException {
        return VerifierKey.read(existing(directory, VERIFIER));
    }

    private static Path existing(Path directory, String name) throws IOException {
        Path file = directory.resolve(name);
        if (Files.notExists(directory.resolve(CHECKPOINT)) && Files.notExists(directory.resolve(VERIFIER))) {
            throw new IOException(directory + " has no evidence; audit init makes it");
        }
        if (Files.notExists(file)) {
            throw new EvidenceException(file + " is missing");
        }
        return file;
    }

    /**
     * Makes a key, and evidence without entries.
     *
     * @param directory empty or missing
     * @param keyFile a new file: a key that signed two trees would contradict itself
     */
    public static VerifierKey create(Path directory, Path keyFile, String origin) throws IOException {
        return create(directory, keyFile, origin, ChosenStreams.WHOLE_LOG);
    }

    /** As the other form, for some streams. */
    public static VerifierKey create(Path directory, Path keyFile, String origin, ChosenStreams streams)
            throws IOException {
        if (Files.exists(keyFile, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(keyFile + " exists; name a new file for the key");
        }
        requireEmpty(directory);
        if (keyFile.toAbsolutePath().getParent().toRealPath().startsWith(directory.toRealPath())) {
            throw new IOException("Keep the private key outside of " + directory + ", which may be published");
        }
        SignerKey key = SignerKey.generate(origin);
        key.save(keyFile);
        Checkpoint empty =
                Checkpoint.sign(0, Merkle.root(List.of()), Checkpoint.extension(streams, new Runs(), Forks.NONE), key);
        FileSteps steps = new FileSteps();
        try (DurableFiles files = new DurableFiles(directory, steps)) {
            files.put(VERIFIER, (key.verifier() + "\n").getBytes(UTF_8));
            files.force();
            files.put(CHECKPOINT, empty.note().getBytes(UTF_8));
            files.force();
            steps.force(directory.toRealPath().getParent());
        } catch (IOException | RuntimeException e) {
            for (Path file : List.of(directory.resolve(CHECKPOINT), directory.resolve(VERIFIER), keyFile)) {
                steps.delete(file);
            }
            throw e;
        }
        LastCheckpoint.beside(keyFile, key.verifier(), line -> {}).store(empty); // the first seal reports a failure
        return key.verifier();
    }

    /** Creates the directory if it is missing. */
    private static void requireEmpty(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(directory);
        }
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.of(directory)) {
            if (files.anyMatch(file -> !file.endsWith("lost+found"))) { // a new ext4 file system has that directory
                throw new IOException(directory + " is not an empty directory");
            }
        }
    }

    /** The name and id of the key that has signed the evidence. */
    public String signer() {
        return verifier.label();
    }

    public ChosenStreams streams() {
        return checkpoint.streams();
    }

    /** The number of leaves. */
    public long size() {
        return checkpoint.size();
    }

    /**
     * Checks every tile, and returns the runs that the leaves have.
     *
     * @param progress receives the number of checked leaves
     */
    public Runs checkAll(LongConsumer progress) {
        boolean isWholeLog = streams().isWholeLog();
        Runs runs = isWholeLog ? new Runs() : checkpoint.runs();
        for (long index = 0; index < size(); index++) {
            if (index % Tile.FULL == 0) {
                progress.accept(index);
            }
            byte[] leaf = tree.leaf(index);
            if (isWholeLog) {
                runs.add(Leaf.offsetOf(leaf));
            }
            if (Leaf.isErasure(leaf)) {
                runs.markErasure(index);
            }
        }
        return runs;
    }

    /** A line for each fork, and for each gap and replacement that the auditor has accepted. */
    public List<String> breaks(Runs runs) {
        Forks forks = checkpoint.forks();
        List<String> accepted = runs.breaks(run -> forks.hasOneAt(run.offset())
                && (run.index() == 0 || leaf(run.index() - 1).offset() < run.offset()));
        return Stream.concat(forks.lines().stream(), accepted.stream()).toList();
    }

    /** The runs from their file. Reads all leaves instead if the file is missing or does not lead to the last leaf. */
    Runs runs() throws IOException {
        if (!streams().isWholeLog()) {
            return checkpoint.runs();
        }
        if (size() == 0) {
            return new Runs();
        }
        long end = Leaf.offsetOf(tree.leaf(size() - 1)) + 1;
        return Runs.parse(note(RUNS), size())
                .filter(runs -> runs.end() == end)
                .orElseGet(() -> checkAll(checked -> {}));
    }

    /** The content of a file that is not signed; empty if it is missing. */
    String note(String name) throws IOException {
        try {
            return Files.readString(directory.resolve(name), ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** The index of the newest leaf with this offset; empty if the offset was never sealed. */
    public OptionalLong indexOf(long offset) throws IOException {
        OptionalLong index = runs().indexOf(offset, tree);
        boolean isWrong = index.isPresent() && Leaf.offsetOf(tree.leaf(index.getAsLong())) != offset;
        return isWrong ? checkAll(checked -> {}).indexOf(offset, tree) : index;
    }

    /** The newest leaf with this offset. */
    Optional<Leaf> leafAt(long offset) throws IOException {
        return indexOf(offset).stream().mapToObj(tree::leaf).map(Leaf::parse).findFirst();
    }

    /** The leaf by which a seal recognizes the log below an offset: that of the entry before, or the last one of the chosen streams. */
    Optional<Leaf> leafBefore(long offset) throws IOException {
        if (streams().isWholeLog()) {
            return leafAt(offset - 1);
        }
        return runs().current(tree).stream()
                .filter(run -> run.ceiling(offset, tree) > run.index())
                .reduce((earlier, later) -> later)
                .map(run -> leaf(run.ceiling(offset, tree) - 1));
    }

    public Leaf leaf(long index) {
        return Leaf.parse(tree.leaf(index));
    }

    /** The text of a {@link Receipt}. */
    public String receipt(long index) {
        return Receipt.write(tree.leaf(index), index, Proofs.inclusion(tree, index, size()), checkpoint);
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    TiledTree tree() {
        return tree;
    }
}
