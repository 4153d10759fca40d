package io.replicatedlog.cli.audit;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The signed size and root of a tree, as in tlog-checkpoint. The origin is the name of the key.
 *
 * @param note the text with its signatures
 */
record Checkpoint(long size, byte[] root, String note) {

    /** Origin, size and root; extension lines may follow. */
    private static final Pattern TEXT = Pattern.compile("([^\n]+)\n(0|[1-9][0-9]{0,17})\n([^\n]+)\n");

    static Checkpoint sign(long size, byte[] root, SignerKey key) {
        String text = key.verifier().name() + "\n" + size + "\n" + SavedText.base64(root) + "\n";
        return new Checkpoint(size, root, SignedNote.sign(text, key));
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
        return new Checkpoint(Long.parseLong(lines.group(2)), root, note);
    }
}
