package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceiptTest {

    @TempDir
    private Path folder;

    private SampleEvidence sample;
    private String receipt;

    @BeforeEach
    void prove() throws IOException {
        sample = SampleEvidence.in(folder).seal(0, 7);
        receipt = sample.open().receipt(4);
    }

    @Test
    void shouldReadReceiptsAndKeysHoweverTheyWereSaved() throws IOException {
        List<byte[]> receipts = variants(receipt);
        List<byte[]> keys = variants(sample.verifier() + "\n");
        for (int i = 0; i < receipts.size(); i++) {
            VerifierKey key = VerifierKey.ofArgument(file(keys.get(i)).toString());

            assertThat(Receipt.check(file(receipts.get(i)), key)).isEqualTo(SampleEvidence.leaf(4));
        }
        for (String mark : List.of("\uFEFF", "\uFFFD\uFFFD\uFFFD")) {
            assertThat(VerifierKey.ofArgument(mark + sample.verifier() + "\r"))
                    .hasToString(sample.verifier().toString());
        }
        assertRefused(receipt.getBytes(Charset.forName("windows-1252"))).hasMessageContaining("not saved as UTF-8");
    }

    private static List<byte[]> variants(String text) {
        String windows = "\uFEFF" + text.replace("\n", "\r\n");
        return List.of(
                text.getBytes(UTF_8),
                text.strip().getBytes(UTF_8),
                (text + "\n\n").getBytes(UTF_8),
                text.replace("\n", "  \n").getBytes(UTF_8),
                windows.substring(1).getBytes(UTF_8),
                windows.getBytes(UTF_8),
                windows.getBytes(UTF_16LE));
    }

    @Test
    void shouldSayThatAReceiptIsCutOffAtAnyByte() {
        byte[] whole = receipt.strip().getBytes(UTF_8);
        for (int length = 0; length < whole.length; length++) {
            assertRefused(Arrays.copyOf(whole, length)).hasMessageContaining("is cut off");
        }
    }

    @Test
    void shouldRefuseAChangeOfAnyByte() {
        byte[] whole = receipt.strip().getBytes(UTF_8);
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            assertRefused(changed);
        }
    }

    @Test
    void shouldIgnoreTheSignaturesOfWitnessesUpToALimit() throws IOException {
        String witness = "\u2014 witness.example " + SavedText.base64(new byte[5_000]) + "\n";

        assertThat(Receipt.check(file((receipt + witness.repeat(15)).getBytes(UTF_8)), sample.verifier()))
                .isEqualTo(SampleEvidence.leaf(4));
        assertRefused((receipt + witness.repeat(40)).getBytes(UTF_8)).hasMessageContaining("is too large");
        assertRefused((receipt + "\u2014 w AAAAAAAA\n".repeat(100)).getBytes(UTF_8))
                .hasMessageContaining("more than 100 signatures");
        assertThatThrownBy(() -> Receipt.check(Path.of("/dev/zero"), sample.verifier()))
                .hasMessageContaining("is too large");
    }

    @Test
    void shouldRefuseASignedNoteThatIsNoCheckpointOfItsKey() throws IOException {
        SignerKey key = SignerKey.read(sample.keyFile(), sample.verifier());
        String note = sample.open().checkpoint().note();
        String text = note.substring(0, note.indexOf("\n\n") + 1);

        for (String other : List.of("other." + text, text.replace("\n7\n", "\n07\n"), text + "\nmore\n", "hello\n")) {
            assertRefused(receipt.replace(note, SignedNote.sign(other, key)).getBytes(UTF_8))
                    .hasMessageContaining("is no checkpoint of example.com/log");
        }
        assertThat(Checkpoint.open(SignedNote.sign(text + "extension\n", key), sample.verifier(), "It")
                        .size())
                .isEqualTo(7);
    }

    @Test
    void shouldCompareAMessageExactlyButForWhatEditorsAddAtItsEnds() throws IOException {
        Leaf leaf = Leaf.of(3, 0, "", "\u00e4\nb");

        assertThat(MessageFile.compare(file("\u00e4\nb".getBytes(UTF_8)), leaf)).isTrue();
        for (String saved : List.of("\u00e4\nb\n", "\u00e4\nb\r\n", "\uFEFF\u00e4\nb", "\uFEFF\u00e4\nb\r\n")) {
            assertThat(MessageFile.compare(file(saved.getBytes(UTF_8)), leaf)).isFalse();
        }
        for (String other : List.of("", "\uFEFF", "\u00e4\nb\n\n", "\u00e4\nb ", "a\nb")) {
            assertThatThrownBy(() -> MessageFile.compare(file(other.getBytes(UTF_8)), leaf))
                    .hasMessageEndingWith("is not the message that was sealed as entry 3");
        }
        for (byte[] converted : List.of("\u00e4\r\nb\r\n".getBytes(UTF_8), "\uFEFF\u00e4\nb".getBytes(UTF_16LE))) {
            assertThatThrownBy(() -> MessageFile.compare(file(converted), leaf))
                    .hasMessageEndingWith("save it as UTF-8, with LF in place of CRLF");
        }
    }

    private AbstractThrowableAssert<?, ?> assertRefused(byte[] content) {
        return assertThatThrownBy(
                        () -> Receipt.check(file(content), sample.verifier()), "%s", new String(content, UTF_8))
                .isInstanceOf(EvidenceException.class);
    }

    private Path file(byte[] content) throws IOException {
        return Files.write(folder.resolve("saved"), content);
    }
}
