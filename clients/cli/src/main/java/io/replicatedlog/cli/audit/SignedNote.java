package io.replicatedlog.cli.audit;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Signs and opens a note as in signed-note: a text, an empty line, and a line for each signature. */
final class SignedNote {

    private static final String DASH = "\u2014 ";
    private static final Pattern SIGNATURE = Pattern.compile(DASH + "([^+\\s]+) (\\S+)");
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x09\\x0B-\\x1F]");
    private static final int SIGNATURE_BYTES = 64;
    private static final int MAX_SIGNATURES = 100;

    private SignedNote() {}

    /** @param text ends with a line end */
    static String sign(String text, SignerKey key) {
        byte[] signature = ByteBuffer.allocate(VerifierKey.ID_BYTES + SIGNATURE_BYTES)
                .put(key.verifier().id())
                .put(key.sign(text))
                .array();
        return text + "\n" + DASH + key.verifier().name() + " " + SavedText.base64(signature) + "\n";
    }

    /**
     * Returns the text of a note that this key has signed. Ignores the signatures of other keys, such as those of witnesses.
     *
     * @param source the subject of a failure's message
     */
    static String open(String note, VerifierKey key, String source) {
        int split = note.lastIndexOf("\n\n");
        if (split < 0 || !note.endsWith("\n") || CONTROL.matcher(note).find()) {
            throw cutOff(source);
        }
        String text = note.substring(0, split + 1);
        String[] lines = note.substring(split + 2).split("\n");
        if (lines.length > MAX_SIGNATURES) {
            throw new EvidenceException(source + " has more than " + MAX_SIGNATURES + " signatures");
        }
        boolean isSigned = false;
        StringJoiner others = new StringJoiner(", ");
        for (String line : lines) {
            Matcher parts = SIGNATURE.matcher(line);
            byte[] bytes = SavedText.fromBase64(parts.matches() ? parts.group(2) : "")
                    .filter(decoded -> decoded.length > VerifierKey.ID_BYTES)
                    .orElseThrow(() -> cutOff(source));
            String signer = parts.group(1) + "+" + HexFormat.of().formatHex(bytes, 0, VerifierKey.ID_BYTES);
            if (signer.equals(key.label())) {
                requireValid(Arrays.copyOfRange(bytes, VerifierKey.ID_BYTES, bytes.length), text, key, source);
                isSigned = true;
            } else {
                others.add(signer);
            }
        }
        if (!isSigned) {
            throw new EvidenceException(source + " is not signed with the key " + key.label() + ", but with " + others);
        }
        return text;
    }

    private static void requireValid(byte[] signature, String text, VerifierKey key, String source) {
        if (signature.length != SIGNATURE_BYTES) {
            throw cutOff(source);
        }
        if (!key.verifies(text, signature)) {
            throw new EvidenceException(source + " was changed: its signature is not valid");
        }
    }

    private static EvidenceException cutOff(String source) {
        return new EvidenceException(source + " is cut off or damaged: it does not end with a whole signature");
    }
}
