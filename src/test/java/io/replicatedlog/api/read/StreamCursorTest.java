package io.replicatedlog.api.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.streams.SampleStreams;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StreamCursorTest {

    private final Log log = new InMemoryLog(1_000_000);
    private final CommittedOffset committed = new CommittedOffset(0);

    @Test
    void shouldReportAReplacedLogThatWasStillEmptyAtTheLastLook() {
        StreamCursor cursor =
                new StreamCursor(log, SampleStreams.of(log, committed), "s", offset -> OptionalLong.empty(), 0);
        append(1);
        assertThat(cursor.next()).get().asString().startsWith("event: entry");
        log.clear();
        committed.startOver();
        assertThat(cursor.next()).isEmpty();

        append(2);
        append(2);

        assertThat(cursor.next()).contains(EventCursor.cut(0));
    }

    private void append(long epoch) {
        log.append(epoch, 0, RecordFormat.label("", "s"), List.of("m".getBytes(UTF_8)));
        committed.raise(log.end());
    }
}
