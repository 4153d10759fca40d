package notes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quarkus.test.junit.QuarkusTest;
import io.replicatedlog.client.Events;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.postgres.messaging.Tracing;
import jakarta.inject.Inject;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
@KeptLog
class NotesTest {
    public record Noted(String text) {}

    @Inject
    Events<Noted> notes;

    @Inject
    Tracing tracing;

    @Test
    void storesANote() {
        notes.append("note-1", new Noted("hello"));

        assertEquals(List.of(new Noted("hello")), notes.history("note-1"));
        assertSame(Tracing.NONE, tracing);
    }
}
