package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The only writer of a directory of evidence. Added leaves count once {@link #commit} has replaced the checkpoint. Until
 * then the old checkpoint stays valid, whenever the process or its machine ends. Not thread-safe. After a failure of the disk,
 * only {@link #close} is allowed.
 */
public final class Sealer implements Closeable {

    /** The system releases the lock on this file when its process ends. */
    private static final String LOCK = "lock";

    /** The id of the log that was sealed last. The file is not signed. */
    private static final String LOG_ID = "log-id";

    private final Path directory;
    private final SignerKey key;
    private final FileChannel lock;
    private final DurableFiles files;
    private final TileWriter tiles;
    private final Runs runs;
    private final WriterRanges writers;
    private final LastCheckpoint last;

    /** As of the last commit. */
    private volatile Evidence evidence;

    private String logId;
    private Forks forks;

    private Sealer(Path directory, SignerKey key, LastCheckpoint last, FileChannel lock, FileSteps steps)
            throws IOException {
        this.directory = directory;
        this.key = key;
        this.lock = lock;
        this.evidence = new Evidence(directory, key.verifier());
        this.last = last;
        last.requireContinuedBy(evidence, directory, key.verifier());
        this.runs = evidence.runs();
        this.writers = new WriterRanges(evidence);
        this.logId = evidence.note(LOG_ID).strip();
        this.forks = evidence.checkpoint().forks();
        this.files = new DurableFiles(directory, steps);
        this.tiles = new TileWriter(evidence.tree(), files);
    }

    /** Locks the evidence, and checks that this key has signed its checkpoint, and no later one. */
    public static Sealer open(Path directory, Path keyFile, LastCheckpoint last) throws IOException {
        return open(directory, keyFile, last, new FileSteps());
    }

    static Sealer open(Path directory, Path keyFile, LastCheckpoint last, FileSteps steps) throws IOException {
        SignerKey key = SignerKey.read(keyFile, Evidence.verifierOf(directory));
        FileChannel lock = FileChannel.open(directory.resolve(LOCK), CREATE, WRITE);
        try {
            if (!acquire(lock)) {
                throw new IOException("Another seal is running on " + directory);
            }
            return new Sealer(directory, key, last, lock, steps);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static boolean acquire(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** The number of committed leaves. Any thread may call this method. */
    public long size() {
        return evidence.size();
    }

    /** The number of leaves that the next commit signs. */
    public long addedSize() {
        return tiles.size();
    }

    /** The offset from which the next entries are sealed. */
    public long end() {
        return runs.end();
    }

    /** The newest committed leaf with this offset. */
    public Optional<Leaf> leafAt(long offset) throws IOException {
        return evidence.leafAt(offset);
    }

    /** @see Evidence#leafBefore */
    public Optional<Leaf> leafBefore(long offset) throws IOException {
        return evidence.leafBefore(offset);
    }

    public ChosenStreams streams() {
        return evidence.streams();
    }

    /** Returns whether an entry is what the newest committed leaf with its offset has sealed, or its erased remainder. */
    public boolean hasSealed(Leaf found) throws IOException {
        Optional<Leaf> sealed = leafAt(found.offset());
        return sealed.isPresent()
                && (sealed.get().equals(found)
                        || found.isRemainderOf(sealed.get())
                        || writers.excuses(evidence.indexOf(found.offset()).orElseThrow(), sealed.get(), found));
    }

    /** Returns whether an entry is an erasure, but its newest committed leaf does not say so. */
    public boolean lacksErasure(Leaf found) throws IOException {
        return found.isErasure()
                && leafAt(found.offset()).filter(Leaf::isErasure).isEmpty();
    }

    /** Empty if the id is unknown. */
    public String logId() {
        return logId;
    }

    /** Sets the id that the next commit stores. */
    public void useLog(String id) {
        logId = id;
    }

    public Forks forks() {
        return forks;
    }

    /** Sets the forks that the next commit signs. */
    public void useForks(Forks all) {
        forks = all;
    }

    /** Adds the next entry of the whole log. */
    public void add(Leaf leaf) {
        add(leaf.offset(), leaf.offset() + 1, List.of(leaf));
    }

    /** @param leaves of all entries in {@code [from, end)} that this evidence is for */
    public void add(long from, long end, List<Leaf> leaves) {
        leaves.forEach(Sealer::requireValid);
        leaves.forEach(leaf -> append(leaf, true));
        runs.add(from, end, leaves.size());
    }

    private static void requireValid(Leaf leaf) {
        if (!leaf.hasValidStream()) {
            throw new EvidenceException("Entry " + leaf.offset() + " has an invalid name of a stream");
        }
        if (!leaf.hasValidWriter()) {
            throw new EvidenceException("Entry " + leaf.offset() + " has an invalid name of a writer");
        }
    }

    /** Adds the newest committed leaf with this offset again. @return false if there is none */
    public boolean repeat(long offset) throws IOException {
        Optional<Leaf> leaf = leafAt(offset);
        if (leaf.isPresent()) {
            append(leaf.get(), writers.has(evidence.indexOf(offset).orElseThrow()));
            runs.add(offset);
        }
        return leaf.isPresent();
    }

    private void append(Leaf leaf, boolean knowsWriter) {
        if (knowsWriter) {
            writers.add(tiles.size());
        }
        tiles.add(leaf.bytes());
    }

    /**
     * Forces the tiles, and then replaces the checkpoint. An id replaces another one only after that: until the leaves
     * record a replacement, the next seal must still see it.
     */
    public void commit() throws IOException {
        byte[] root = tiles.finish();
        String extension = Checkpoint.extension(streams(), runs, forks);
        if (streams().isWholeLog()) {
            putIfChanged(Evidence.RUNS, runs.text());
        }
        putIfChanged(WriterRanges.FILE, writers.text());
        if (evidence.note(LOG_ID).isBlank()) {
            putIfChanged(LOG_ID, logId + "\n");
        }
        files.force();
        if (tiles.size() > size() || !extension.equals(evidence.checkpoint().extension())) {
            requireExtension(tiles.size(), root);
            files.put(
                    Evidence.CHECKPOINT,
                    Checkpoint.sign(tiles.size(), root, extension, key).note().getBytes(UTF_8));
            files.force();
            evidence = new Evidence(directory, key.verifier());
            last.store(evidence.checkpoint());
            tiles.deleteReplacedPartials();
        }
        putIfChanged(LOG_ID, logId + "\n");
        files.force();
    }

    private void putIfChanged(String name, String text) throws IOException {
        if (!evidence.note(name).equals(text)) {
            files.put(name, text.getBytes(UTF_8));
        }
    }

    /** Proves from the written tiles that the new tree begins with the signed one. */
    private void requireExtension(long size, byte[] root) {
        Checkpoint old = evidence.checkpoint();
        TiledTree written = new TiledTree(directory, size, root);
        if (old.size() > 0
                && !Proofs.isConsistent(
                        old.size(), old.root(), Proofs.consistency(written, old.size(), size), size, root)) {
            throw new EvidenceException("The new tree does not extend the checkpoint of " + directory);
        }
    }

    @Override
    public void close() throws IOException {
        files.close();
        lock.close();
    }
}
