package io.replicatedlog.cli.audit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proof that one leaf is sealed, as in tlog-proof. The line {@code extra} has the leaf. */
public final class Receipt {

    private static final String FORMAT = "c2sp.org/tlog-proof@v1";
    private static final Pattern HEAD = Pattern.compile("extra (\\S+)\nindex (0|[1-9][0-9]{0,17})\n");

    private Receipt() {}

    static String write(byte[] leaf, long index, List<byte[]> proof, Checkpoint checkpoint) {
        StringBuilder text =
                new StringBuilder(FORMAT + "\nextra " + SavedText.base64(leaf) + "\nindex " + index + "\n");
        proof.forEach(hash -> text.append(SavedText.base64(hash)).append('\n'));
        return text + "\n" + checkpoint.note();
    }

    /**
     * Returns the leaf of a receipt.
     *
     * @throws EvidenceException unless the leaf is in a tree that this key has signed
     */
    public static Leaf check(Path file, VerifierKey key) {
        String text = SavedText.read(file) + "\n";
        String format = text.substring(0, text.indexOf('\n'));
        if (!format.equals(FORMAT) && !FORMAT.startsWith(text.strip())) {
            throw new EvidenceException(file + " is not a receipt: its first line is not " + FORMAT);
        }
        int split = text.indexOf("\n\n");
        if (split < 0) {
            throw new EvidenceException(file + " is cut off: it has no checkpoint");
        }
        String body = text.substring(FORMAT.length() + 1, split + 1);
        Matcher head = HEAD.matcher(body);
        byte[] leaf = SavedText.fromBase64(head.lookingAt() ? head.group(1) : "")
                .filter(bytes -> bytes.length > 0)
                .orElseThrow(() -> new EvidenceException(file + " is damaged: it has no valid lines extra and index"));
        List<byte[]> proof = hashes(body.substring(head.end()), file);
        Checkpoint checkpoint = Checkpoint.open(text.substring(split + 2), key, file.toString());
        long index = Long.parseLong(head.group(2));
        if (!Proofs.isIncluded(Merkle.leaf(leaf), index, proof, checkpoint.size(), checkpoint.root())) {
            throw new EvidenceException(
                    file + " was changed: its proof does not lead from its entry to the signed root");
        }
        return Leaf.parse(leaf);
    }

    private static List<byte[]> hashes(String lines, Path file) {
        List<byte[]> hashes = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            hashes.add(SavedText.fromBase64(line)
                    .filter(hash -> hash.length == Merkle.HASH_BYTES)
                    .orElseThrow(() -> new EvidenceException(
                            file + " is damaged: line " + (hashes.size() + 4) + " is not a hash")));
        }
        return hashes;
    }
}
