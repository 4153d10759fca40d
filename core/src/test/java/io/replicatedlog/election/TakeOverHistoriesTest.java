package io.replicatedlog.election;

import static io.replicatedlog.election.TakeOverTest.position;
import static io.replicatedlog.election.TakeOverTest.run;
import static io.replicatedlog.election.TakeOverTest.source;
import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** After a copy, two logs are identical, with any common entries before. */
class TakeOverHistoriesTest {

    private static final int ONE_ENTRY = 1;

    @Test
    void shouldMakeLogsWithRandomHistoriesEqual() {
        Seeds.each(1_000, random -> {
            List<Log> logs = histories(random);
            for (Log first : logs) {
                for (Log second : logs) {
                    Log taking = copy(second, second.end());

                    run(taking, source(first, 1 + random.nextInt(300)), position(first));

                    assertThat(list(taking)).isEqualTo(list(first));
                }
            }
        });
    }

    @Test
    void shouldCompleteAnInterruptedCopyInLaterRuns() {
        Seeds.each(300, random -> {
            List<Log> logs = histories(random);
            Log first = logs.get(random.nextInt(logs.size()));
            Log taking = copy(logs.get(random.nextInt(logs.size())), Long.MAX_VALUE);
            int runs = 0;
            for (boolean complete = false; !complete; runs++) {
                complete = runOnce(taking, first, random);
                assertThat(runs).isLessThan(1_000);
            }
            assertThat(list(taking)).isEqualTo(list(first));
        });
    }

    /** @return whether the copy succeeded */
    private static boolean runOnce(Log taking, Log first, Random random) {
        try {
            run(
                    taking,
                    (from, previousEpoch, maxBytes) -> {
                        if (random.nextInt(3) == 0) {
                            throw new IllegalArgumentException("no answer");
                        }
                        return source(first, ONE_ENTRY).read(from, previousEpoch, maxBytes);
                    },
                    position(first));
            return true;
        } catch (NotTakenOverException interrupted) {
            return false;
        }
    }

    /** Each epoch continues some prefix of an earlier log, so entries with the same offset and epoch are identical. */
    private static List<Log> histories(Random random) {
        List<Log> logs = new ArrayList<>(List.of(new InMemoryLog(Long.MAX_VALUE)));
        for (int epoch = 1; epoch <= 5; epoch++) {
            Log base = logs.get(random.nextInt(logs.size()));
            Log next = copy(base, random.nextLong(base.end() + 1));
            for (int entries = random.nextInt(5); entries > 0; entries--) {
                append(next, epoch, "m" + random.nextInt());
            }
            logs.add(next);
            logs.add(copy(next, random.nextLong(next.end() + 1)));
        }
        return logs;
    }

    private static Log copy(Log log, long end) {
        Log copy = new InMemoryLog(Long.MAX_VALUE);
        copy.append(log.read(0, Integer.MAX_VALUE, Integer.MAX_VALUE));
        copy.truncate(end);
        return copy;
    }
}
