package io.replicatedlog.cli.audit;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The signed size and root of a tree, as in tlog-checkpoint. The origin is the name of the key.
 *
 * @param extension further lines, each with its line end. Evidence of chosen streams has its streams and its {@link Runs} there.
 *     The {@link Forks} follow
 * @param note the text with its signatures
 */
record Checkpoint(long size, byte[] root, String extension, String note) {

    private static final String STREAMS = "streams ";

    /** Origin, size and root; extension lines may follow. */
    private static final Pattern TEXT = Pattern.compile("([^\n]+)\n(0|[1-9][0-9]{0,17})\n([^\n]+)\n");

    static Checkpoint sign(long size, byte[] root, SignerKey key) {
        return sign(size, root, "", key);
    }

    static Checkpoint sign(long size, byte[] root, String extension, SignerKey key) {
        String text = key.verifier().name() + "\n" + size + "\n" + SavedText.base64(root) + "\n" + extension;
        return new Checkpoint(size, root, extension, SignedNote.sign(text, key));
    }

    /** Empty for a whole log that was never restored. */
    static String extension(ChosenStreams streams, Runs runs, Forks forks) {
        return (streams.isWholeLog() ? "" : STREAMS + streams + "\n" + runs.signedText()) + forks.signedText();
    }

    ChosenStreams streams() {
        return extension.startsWith(STREAMS)
                ? new ChosenStreams(List.of(extension
                        .substring(STREAMS.length(), extension.indexOf('\n'))
                        .split(",")))
                : ChosenStreams.WHOLE_LOG;
    }

    /** The runs of evidence of chosen streams. */
    Runs runs() {
        return Runs.parseSigned(extension, size);
    }

    Forks forks() {
        return Forks.parseSigned(extension);
    }

    /** Returns whether later seals have added leaves, runs or forks to get the other one. */
    boolean isOlderThan(Checkpoint other) {
        return size < other.size
                || runs().isOlderThan(other.runs())
                || forks().logs().size() < other.forks().logs().size();
    }

    /**
     * Checks the signature, and then reads the text.
     *
     * @param source the subject of a failure's message
     */
    static Checkpoint open(String note, VerifierKey key, String source) {
        String text = SignedNote.open(note, key, source);
        Matcher lines = TEXT.matcher(text);
        boolean isOfKey = lines.lookingAt() && lines.group(1).equals(key.name()) && !text.contains("\n\n");
        byte[] root = SavedText.fromBase64(isOfKey ? lines.group(3) : "")
                .filter(hash -> hash.length == Merkle.HASH_BYTES)
                .orElseThrow(() -> new EvidenceException(source + " is signed, but is no checkpoint of " + key.name()));
        return new Checkpoint(Long.parseLong(lines.group(2)), root, text.substring(lines.end()), note);
    }
}
