package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Restores at random offsets, up to three times in a row, with erasures and drills in between, and always into one archive. */
class RepeatedRestoresTest extends RestoresOfANode {

    private static final List<String> STREAMS = List.of("a", "b", "c", "d");

    /** The stream of each message that no erasure has selected, whatever its log. */
    private final Map<String, String> kept = new HashMap<>();

    private final Set<String> erased = new HashSet<>();

    /** The messages of the present log by their offsets, also the erased ones. */
    private final Map<Long, String> present = new HashMap<>();

    @Test
    void shouldKeepEveryMessageButTheErasedOnes() {
        Seeds.each(8, random -> {
            archive = Files.createTempDirectory(folder, "archive");
            serve(new Served(new UUID(1, 2), Lineage.NONE, List.of()));
            kept.clear();
            erased.clear();
            present.clear();
            work(random);
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                restoreAt(1 + random.nextInt(node.entries.size()));
                work(random);
            }
            appendTo("a");
            waitForErasures();

            tasks.check(archive);
            String bytes = bytes(archive);
            assertThat(kept.keySet()).allMatch(bytes::contains);
            assertThat(erased).noneMatch(bytes::contains);
            restoreAt(node.entries.size());
        });
    }

    private void work(Random random) throws IOException {
        appendTo("a");
        for (int step = random.nextInt(12); step > 0; step--) {
            String stream = STREAMS.get(random.nextInt(STREAMS.size()));
            long offset = random.nextInt(node.entries.size());
            switch (random.nextInt(10)) {
                case 0 -> {
                    erase(stream);
                    forget(text -> kept.get(text).equals(stream));
                }
                case 1 -> {
                    erase(offset);
                    forget(text -> text.equals(present.get(offset)));
                }
                case 2 -> backUp();
                case 3 -> waitForErasures();
                case 4 -> drill(offset + 1, stream);
                default -> appendTo(stream);
            }
        }
        backUp();
    }

    private void appendTo(String stream) {
        String text = "<" + (kept.size() + erased.size()) + ">-" + stream + "-message";
        kept.put(text, stream);
        present.put((long) node.entries.size(), text);
        append(stream, text);
    }

    private void forget(Predicate<String> isSelected) {
        kept.keySet().stream().filter(isSelected).forEach(erased::add);
        kept.keySet().removeAll(erased);
    }

    private void drill(long until, String erasedStream) throws IOException {
        backUp();
        Served production = served();
        serve(restore(until(node.log, until)));
        erase(erasedStream);
        backUp();
        serve(production);
    }

    private void restoreAt(long until) throws IOException {
        Served restored = restore(until(node.log, until));
        present.keySet().removeIf(offset -> offset >= until);

        assertThat(restored.lineage()).isEqualTo(node.lineage.forked(node.log, until));
        assertThat(restored.entries())
                .filteredOn(entry -> entry.kind() == Entry.Kind.MESSAGE)
                .isEqualTo(node.entries.stream()
                        .filter(entry -> kept.containsKey(present.get(entry.offset())))
                        .toList());
        serve(restored);
    }
}
