package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TiledTreeTest {

    private static final long SEED = Long.getLong("seed", 1);

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);

    @Test
    void shouldWriteALeafAsOneLine() {
        String hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"; // of "abc", from FIPS 180
        Leaf named = Leaf.of(17, -5, "order-1", "abc");

        assertThat(Leaf.of(0, 1234, "", "abc").bytes()).asString(UTF_8).isEqualTo("0 1234 " + hash + "\n");
        assertThat(named.bytes()).asString(UTF_8).isEqualTo("17 -5 " + hash + " order-1\n");
        assertThat(Leaf.parse(named.bytes())).isEqualTo(named);
    }

    @Test
    void shouldNameTilesAsSpecified() {
        assertThat(new Tile(0, 1_234_067, 256).path()).isEqualTo("tile/0/x001/x234/067");
        assertThat(new Tile(2, 999, 1).path()).isEqualTo("tile/2/999.p/1");
        assertThat(new Tile(Tile.ENTRIES, 1_000, 255).path()).isEqualTo("tile/entries/x001/000.p/255");
    }

    @Test
    void shouldKeepThePartialTilesOfEachCheckpointUntilTheFullTileExists() throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder).seal(0, 3).seal(3, 255);
        assertThat(sample.tiles())
                .containsExactly(
                        "tile/0/000.p/255", "tile/0/000.p/3", "tile/entries/000.p/255", "tile/entries/000.p/3");
        Evidence openedBefore = sample.open();

        sample.seal(255, 256);

        assertThat(sample.tiles()).containsExactly("tile/0/000", "tile/1/000.p/1", "tile/entries/000");
        assertThat(openedBefore.checkAll(any -> {}).end()).isEqualTo(255);
    }

    @Test
    @Tag("exhaustive")
    void shouldHaveTheRootsAndProofsOfTheDefinitionAtEverySize() throws Exception {
        TreeMap<Long, byte[]> roots = new TreeMap<>();
        LongStream.of(1, 2, 3, 255, 256, 257, 512, 65_535, 65_536, 65_537, 70_000)
                .forEach(size -> roots.put(size, null));
        random.longs(8, 1, 3_000).forEach(size -> roots.put(size, null));
        SampleEvidence sample = SampleEvidence.in(folder);
        assertThat(sample.open().checkpoint().root()).isEqualTo(sha256());

        for (long size : roots.keySet()) {
            TiledTree tree = sample.seal(sample.open().size(), size).open().tree();
            byte[] root = definedRoot(0, size);
            roots.put(size, root);

            assertThat(sample.open().checkpoint().root()).as("size %d", size).isEqualTo(root);
            for (long index : List.of(0L, random.nextLong(size), size - 1)) {
                byte[] leaf = definedRoot(index, index + 1);
                assertOnlyAccepted(
                        Proofs.inclusion(tree, index, size),
                        proof -> Proofs.isIncluded(leaf, index, proof, size, root));
            }
            roots.headMap(size, true)
                    .forEach((old, oldRoot) -> assertOnlyAccepted(
                            Proofs.consistency(tree, old, size),
                            proof -> Proofs.isConsistent(old, oldRoot, proof, size, root)));
        }
        assertThat(sample.tiles())
                .contains("tile/0/272", "tile/0/273.p/112", "tile/1/000", "tile/1/001.p/17", "tile/2/000.p/1")
                .hasSize(2 * 274 + 3);
    }

    private void assertOnlyAccepted(List<byte[]> proof, Predicate<List<byte[]>> check) {
        assertThat(check.test(proof)).isTrue();
        List<byte[]> longer = new ArrayList<>(proof);
        longer.add(new byte[Merkle.HASH_BYTES]);
        assertThat(check.test(longer)).isFalse();
        for (int i = 0; i < proof.size(); i++) {
            List<byte[]> changed = new ArrayList<>(proof);
            changed.set(i, flipped(proof.get(i)));
            assertThat(check.test(changed)).isFalse();
            assertThat(check.test(proof.subList(0, i))).isFalse();
        }
    }

    @Test
    void shouldNameEachDamagedTile() throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder).seal(0, 600);
        assertThat(sample.tiles()).hasSize(7);

        for (String tile : sample.tiles()) {
            Path file = sample.directory().resolve(tile);
            byte[] sound = Files.readAllBytes(file);
            List<byte[]> damages = List.of(
                    flipped(sound),
                    Arrays.copyOf(sound, sound.length - 1),
                    Arrays.copyOf(sound, sound.length + 1),
                    new byte[0],
                    new byte[1024 * 1024]);
            for (byte[] damaged : damages) {
                Files.write(file, damaged);
                assertRefused(sample, file, " is damaged");
            }
            Files.delete(file);
            assertRefused(sample, file, " is missing");
            Files.write(file, sound);
        }
    }

    @Test
    void shouldRefuseOtherLeavesThatComeWithTheirHashes() throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder.resolve("a")).seal(0, 600);
        SampleEvidence other = SampleEvidence.in(folder.resolve("b")).seal(1, 601);
        for (String tile : List.of("tile/0/001", "tile/entries/001")) {
            Files.write(
                    sample.directory().resolve(tile),
                    Files.readAllBytes(other.directory().resolve(tile)));
        }

        assertRefused(sample, sample.directory().resolve("tile/0/001"), " is damaged");
        assertThatThrownBy(() -> sample.open().receipt(300)).hasMessageContaining("tile/0/001 is damaged");
    }

    private static void assertRefused(SampleEvidence sample, Path file, String cause) {
        assertThatThrownBy(() -> sample.open().checkAll(any -> {}))
                .isInstanceOf(EvidenceException.class)
                .hasMessageContainingAll(file.toString(), cause);
    }

    private byte[] flipped(byte[] bytes) {
        byte[] changed = bytes.clone();
        changed[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return changed;
    }

    /** The recursion of RFC 6962, without tiles and without the product's hashing. */
    private static byte[] definedRoot(long from, long to) throws NoSuchAlgorithmException {
        if (to - from == 1) {
            return sha256(new byte[] {0}, SampleEvidence.leaf(from).bytes());
        }
        long left = 1;
        while (2 * left < to - from) {
            left *= 2;
        }
        return sha256(new byte[] {1}, definedRoot(from, from + left), definedRoot(from + left, to));
    }

    private static byte[] sha256(byte[]... parts) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        Arrays.stream(parts).forEach(digest::update);
        return digest.digest();
    }
}
