package io.replicatedlog.api.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.access.Rights;
import io.replicatedlog.streams.StreamSummary;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ReadableStreamsTest {

    private static final List<String> STARTS = List.of("", "a", "b", "c", "consumer:", "failed:");

    @Test
    void shouldListWhatAFilterOverAllStreamsWouldList() {
        Seeds.each(2_000, random -> {
            Set<String> names = new TreeSet<>();
            Set<String> roles = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                names.add(text(random) + "a");
            }
            for (int i = random.nextInt(5); i > 0; i--) {
                roles.add("log-reader:" + text(random) + (random.nextBoolean() ? "*" : "a"));
            }
            Rights rights = new Rights(roles);
            String prefix = random.nextBoolean() ? "" : text(random);
            String after = random.nextBoolean() ? "" : text(random);
            int most = 1 + random.nextInt(6);

            assertThat(new ReadableStreams(index(names.stream().toList()), rights).list(prefix, after, most))
                    .as("%s, prefix %s after %s", roles, prefix, after)
                    .isEqualTo(
                            index(names.stream().filter(rights::reads).toList()).list(prefix, after, most));
        });
    }

    private static String text(RandomGenerator random) {
        return STARTS.get(random.nextInt(STARTS.size())) + STARTS.get(random.nextInt(4));
    }

    private static ReadableStreams.Index index(List<String> names) {
        return (prefix, after, most) -> names.stream()
                .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
                .limit(most)
                .map(name -> new StreamSummary(name, 0, 0))
                .toList();
    }
}
