package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.backup.Backups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A copy of the last checkpoint that a key has signed, kept outside of the evidence. A person who can write to the evidence
 * can put an older checkpoint back; this copy keeps the key from signing a second history. It is written after the evidence,
 * so it is never ahead of intact evidence. Not thread-safe.
 */
public final class LastCheckpoint {

    /** Empty if the copy has no place. */
    private final Optional<Path> file;

    private final Consumer<String> notes;
    private boolean hasWarned;

    private LastCheckpoint(Optional<Path> file, Consumer<String> notes) {
        this.file = file;
        this.notes = notes;
    }

    /** @param notes receives a line if the copy is missing, or cannot be written */
    public static LastCheckpoint in(Path file, Consumer<String> notes) {
        return new LastCheckpoint(Optional.of(file), notes);
    }

    /** The name has the id of the key, so that a new key under an old name has a copy of its own. A pipe has no copy. */
    public static LastCheckpoint beside(Path keyFile, VerifierKey key, Consumer<String> notes) {
        if (!Files.isRegularFile(keyFile)) {
            return new LastCheckpoint(Optional.empty(), notes);
        }
        Path real = Files.isSymbolicLink(keyFile) ? target(keyFile) : keyFile;
        return in(
                real.resolveSibling(real.getFileName() + "." + HexFormat.of().formatHex(key.id()) + ".checkpoint"),
                notes);
    }

    /** A link such as {@code /dev/stdin} may lead to a deleted file. */
    private static Path target(Path link) {
        try {
            return link.toRealPath();
        } catch (IOException e) {
            return link;
        }
    }

    /**
     * Checks that the evidence begins with the leaves of the copy, and updates the copy.
     *
     * @throws EvidenceException if the evidence is older, or has another history
     */
    void requireContinuedBy(Evidence evidence, Path directory, VerifierKey key) {
        Checkpoint present = evidence.checkpoint();
        if (file.filter(Files::exists).isEmpty()) {
            if (store(present)) {
                notes.accept("No last checkpoint of this key was found; trusting " + directory + " with "
                        + Words.count(present.size(), "entry", "entries") + ", and keeping a copy in "
                        + file.orElseThrow());
            }
            return;
        }
        Checkpoint last = Checkpoint.open(
                SavedText.read(file.get()) + "\n", key, file.get().toString());
        boolean isOlder = present.isOlderThan(last);
        if (isOlder || !continues(evidence, last)) {
            throw new EvidenceException(directory.resolve(Evidence.CHECKPOINT)
                    + (isOlder ? " is older than" : " does not continue")
                    + " the last checkpoint of this key: it has " + Words.count(present.size(), "entry", "entries")
                    + ", and " + file.get() + " has " + Words.count(last.size())
                    + ". Nothing was signed; copy that file over the checkpoint, and run audit verify");
        }
        if (last.isOlderThan(present)) {
            store(present);
        }
    }

    private static boolean continues(Evidence evidence, Checkpoint last) {
        return last.size() == 0
                || last.size() <= evidence.size()
                        && Arrays.equals(evidence.tree().hash(0, last.size()), last.root());
    }

    /** Replaces the copy atomically. A failure only causes one line: a key on a read-only volume must still seal. */
    boolean store(Checkpoint checkpoint) {
        try {
            Path copy = file.orElseThrow(() -> new IOException("the key is not a regular file"));
            Path draft = copy.resolveSibling(copy.getFileName() + ".new");
            FileSteps steps = new FileSteps();
            steps.write(draft, checkpoint.note().getBytes(UTF_8));
            steps.force(draft);
            steps.rename(draft, copy);
            steps.force(copy.toAbsolutePath().getParent());
            return true;
        } catch (IOException e) {
            if (!hasWarned) {
                notes.accept("Cannot keep the last checkpoint of this key (" + Backups.explain(e)
                        + "), so seal cannot detect older evidence; name a writable file with --last-checkpoint");
            }
            hasWarned = true;
            return false;
        }
    }
}
