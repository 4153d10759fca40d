package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CursorTest {

    private final Log log = new InMemoryLog(1_000_000);
    private final SampleReads node = new SampleReads(log);

    @Test
    void shouldReportAReplacedLogThatWasStillEmptyAtTheLastLook() {
        Cursor cursor = node.reads.follow(node.streams.named("s"), 0);
        node.commit(1, "s");
        assertThat(advance(cursor)).containsExactly("entry 0");
        log.clear();
        node.committed.startOver();
        assertThat(advance(cursor)).isEmpty();

        node.commit(2, "s", "s");

        assertThat(advance(cursor)).containsExactly("cut 0");
        assertThat(advance(cursor)).containsExactly("entry 0", "entry 1");
    }

    @Test
    void shouldStartWithTheNewestEntry() {
        node.commit(1, "s", "s", "t");
        Cursor cursor = node.reads.follow(node.streams.named("s"), ReadRequest.NEWEST);
        assertThat(cursor.next()).isEqualTo(1);

        node.commit(1, "s");

        assertThat(advance(cursor)).containsExactly("entry 1", "entry 3");
    }

    private static List<String> advance(Cursor cursor) {
        List<String> events = new ArrayList<>();
        cursor.advance(new Cursor.Events() {
            @Override
            public void entry(Entry entry) {
                events.add("entry " + entry.offset());
            }

            @Override
            public void cut(long end) {
                events.add("cut " + end);
            }

            @Override
            public void trimmed(long start) {
                events.add("trimmed " + start);
            }
        });
        return events;
    }
}
