package billing;

import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Message;

/** The application of {@link ChannelsTest}. */
@jakarta.inject.Singleton
public class Channels {
    public sealed interface Note {}

    public record Written(int pageNumber) implements Note {}

    final List<Note> notes = new CopyOnWriteArrayList<>();
    final CompletableFuture<Message<Written>> whole = new CompletableFuture<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    @Inject
    @Channel("sent")
    Emitter<Note> sent;

    @Inject
    @Channel("plain")
    Emitter<Written> plain;

    @Incoming("notes")
    @Transactional
    void note(Note note) {
        if (note.equals(new Written(2)) && !hasFailed.getAndSet(true)) {
            throw new IllegalStateException("once");
        }
        notes.add(note);
    }

    @Incoming("whole")
    CompletionStage<Void> keep(Message<Written> message) {
        whole.complete(message);
        return message.ack();
    }
}
