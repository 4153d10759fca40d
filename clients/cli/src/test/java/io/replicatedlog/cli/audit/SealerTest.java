package io.replicatedlog.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.cli.audit.Runs.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SealerTest {

    @TempDir
    private Path folder;

    /**
     * Fails from one step on, and leaves half a file. Also checks that a power failure could not keep a checkpoint without its
     * tiles, or lose one after its partial tiles were deleted.
     */
    private static final class FailingSteps extends FileSteps {

        /** If not, the disk is full: only steps that need space fail. */
        private final boolean isKill;

        private final Set<Path> unforced = new HashSet<>();
        private int left;

        FailingSteps(int succeeding, boolean isKill) {
            this.left = succeeding;
            this.isKill = isKill;
        }

        private void step(boolean needsSpace) throws IOException {
            if (--left < 0 && (isKill || needsSpace)) {
                throw new IOException("No space left on device");
            }
        }

        @Override
        synchronized void write(Path file, byte[] content) throws IOException {
            if (left == 0 || left < 0 && !isKill) {
                Files.write(file, Arrays.copyOf(content, content.length / 2));
            }
            step(true);
            super.write(file, content);
            unforced.add(file);
        }

        @Override
        synchronized void rename(Path from, Path to) throws IOException {
            step(false);
            assertThat(unforced).doesNotContain(from);
            if (to.endsWith(Evidence.CHECKPOINT)) {
                assertThat(unforced).isEmpty();
            }
            super.rename(from, to);
            unforced.add(to.getParent());
        }

        @Override
        synchronized void createDirectories(Path directory) throws IOException {
            step(true);
            for (Path made = directory; !Files.exists(made); made = made.getParent()) {
                unforced.add(made.getParent());
            }
            super.createDirectories(directory);
        }

        @Override
        synchronized void force(Path path) throws IOException {
            step(false);
            unforced.remove(path);
        }

        @Override
        synchronized void delete(Path path) throws IOException {
            step(false);
            if (!path.toString().endsWith(".new")) {
                assertThat(unforced).isEmpty();
            }
            super.delete(path);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("exhaustive")
    void shouldLeaveValidEvidenceAndContinueAfterAFailureAtAnyStep(boolean isKill) throws IOException {
        Set<Long> sizes = new HashSet<>();
        Throwable failure;
        int steps = 0;
        do {
            SampleEvidence sample =
                    SampleEvidence.in(folder.resolve("after" + steps)).seal(0, 200);
            Path logId = Files.writeString(sample.directory().resolve("log-id"), "old-log\n");
            FailingSteps failing = new FailingSteps(steps++, isKill);

            failure = catchThrowable(() -> sealAfterAGap(sample, failing));

            if (failure != null) {
                assertThat(failure).hasMessageContainingAll("No space left on device", "evidence");
            }
            long size = sample.open().size();
            sizes.add(size);
            assertThat(sample.open().checkAll(any -> {}).end()).isEqualTo(size == 200 ? 200 : 1_400);
            if (size == 200 || failure == null) {
                assertThat(logId).hasContent(size == 200 ? "old-log" : "some-log");
            }
            if (!isKill) {
                assertThat(sample.tiles()).noneMatch(tile -> tile.endsWith(".new"));
            }
            // Other leaves than those of the failed seal, which must not come back.
            Evidence continued = sample.seal(size, 900).open();
            assertThat(continued.size()).isEqualTo(900);
            assertThat(sample.directory().resolve(Evidence.RUNS))
                    .hasContent(continued.checkAll(any -> {}).text());
            assertThat(continued.leafAt(700)).contains(SampleEvidence.leaf(700));
        } while (failure != null);

        assertThat(steps).isGreaterThan(20);
        assertThat(sizes).containsExactlyInAnyOrder(200L, 600L);
    }

    private static void sealAfterAGap(SampleEvidence sample, FileSteps steps) throws IOException {
        try (Sealer sealer = Sealer.open(sample.directory(), sample.keyFile(), sample.last(), steps)) {
            sealer.useLog("some-log");
            LongStream.range(1_000, 1_400).mapToObj(SampleEvidence::leaf).forEach(sealer::add);
            sealer.commit();
        }
    }

    @Test
    void shouldSignNothingIfTheDiskHasStoredOtherHashes() throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder).seal(0, 200);
        FileSteps forgetful = new FileSteps() {
            @Override
            void write(Path file, byte[] content) throws IOException {
                super.write(file, file.endsWith("tile/0/000.new") ? new byte[content.length] : content);
            }
        };

        assertThatThrownBy(() -> sealAfterAGap(sample, forgetful)).hasMessageContaining("tile/0/000 is damaged");
        assertThat(sample.open().checkAll(any -> {}).end()).isEqualTo(200);
    }

    @Test
    void shouldRefuseASecondSeal() throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder);
        try (Sealer first = Sealer.open(sample.directory(), sample.keyFile(), sample.last())) {
            first.add(SampleEvidence.leaf(0));
            assertThatThrownBy(() -> sample.seal(0, 2)).hasMessageStartingWith("Another seal is running");
            first.commit();
        }

        assertThat(sample.seal(1, 3).open().size()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "leaf 0 offset 0\n", "leaf 0 offset 5\nleaf 10 offset 20\n"})
    void shouldFindALeafWithoutTrustingTheFileOfRuns(String runs) throws IOException {
        SampleEvidence sample = SampleEvidence.in(folder).seal(0, 10).seal(20, 30);
        Files.writeString(sample.directory().resolve(Evidence.RUNS), runs);

        assertThat(sample.open().indexOf(7)).hasValue(7);
        assertThat(sample.open().indexOf(25)).hasValue(15);
        assertThat(sample.open().indexOf(12)).isEmpty();
    }

    @Test
    void shouldMapOffsetsToLeavesAfterRandomGapsAndReplacements() {
        Random random = new Random(Long.getLong("seed", 1));
        TiledTree unread = null; // runs with a leaf for each offset need no tree
        for (int round = 0; round < 200; round++) {
            Runs runs = new Runs();
            TreeMap<Long, Long> newest = new TreeMap<>();
            TreeMap<Long, Long> current = new TreeMap<>();
            for (long index = 0; index < 40; index++) {
                long offset = random.nextInt(6) == 0 ? random.nextInt(50) : runs.end();
                runs.add(offset);
                newest.put(offset, index);
                current.tailMap(offset).clear();
                current.put(offset, index);
            }

            for (Runs same : List.of(runs, Runs.parse(runs.text(), 40).orElseThrow())) {
                assertThat(indexes(same.current(unread))).isEqualTo(current);
                LongStream.range(0, 100)
                        .forEach(offset -> assertThat(
                                        same.indexOf(offset, unread).orElse(-1))
                                .isEqualTo(newest.getOrDefault(offset, -1L)));
            }
        }
    }

    private static TreeMap<Long, Long> indexes(List<Run> runs) {
        TreeMap<Long, Long> indexes = new TreeMap<>();
        runs.forEach(run -> LongStream.range(run.offset(), run.end())
                .forEach(offset -> indexes.put(offset, run.index() + offset - run.offset())));
        return indexes;
    }
}
