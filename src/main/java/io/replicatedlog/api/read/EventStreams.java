package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.OpenAnswer;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Place;
import io.replicatedlog.reading.SharedSource;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import io.replicatedlog.wiring.ReplicationBean;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Opens event streams. Thread-safe. */
@ApplicationScoped
class EventStreams {

    @Inject
    private ClientAccess access;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private ReplicationBean replication;

    @Inject
    private Subscriptions subscriptions;

    @Inject
    private NodeThreads threads;

    @Inject
    private ReadShares shares;

    @Inject
    private ReadAnswers answers;

    /**
     * Sends the entries of a source until the client's token expires or is revoked.
     *
     * @param suspended completed when the stream ends
     * @param resumed the client's last event; empty for none
     * @throws io.replicatedlog.reading.TooManyReadersException if the limit of open streams is reached
     */
    void open(HttpServletRequest suspended, EntrySource source, Optional<EventId> resumed, ReadParameters given)
            throws IOException {
        long from = given.firstEvent(source, resumed);
        Permit permit = access.permit(suspended);
        long forMs = permit.leftMs();
        boolean asJson = given.asJson();
        SharedSource limited = shares.of(suspended, source, given, () -> false); // the stream's heartbeats notice that
        limited.share().begin(true);
        Cursor cursor = node.logReads()
                .follow(limited, given.times().from(node.storage().log(), from, source.end()));
        Optional<LastEntry> last = LastEntries.of(suspended).or(() -> resumed.flatMap(EventId::last));
        last.ifPresent(cursor::continueAfter);
        CompletionStage<Void> continues =
                answers.awaitPlace(resumed.flatMap(EventId::place)).thenCompose(same -> answers.awaitHistory(last));
        boolean namesItsLog = Stream.of(LogIds.HEADER, Place.HEADER, LastEntry.HEADER)
                .anyMatch(name -> suspended.getHeader(name) != null);
        Runnable unsubscribe = subscriptions.subscribe();
        boolean isOpen = false;
        try {
            // Some clients assume Latin-1 for text.
            OpenAnswer answer = OpenAnswer.begin(suspended, MediaType.SERVER_SENT_EVENTS + ";charset=utf-8");
            Runnable end = () -> {
                unsubscribe.run();
                answer.close();
            };
            EventStream stream = new EventStream(
                    cursor,
                    () -> new ReadFormat.Events(asJson, namesItsLog ? EventId.Format.PLAIN : ids()),
                    new EventStream.Node(
                            () -> node.readers().isClosed()
                                    || permit.isRevoked()
                                    || !last.map(node.witnesses()::has).orElse(true),
                            node::getsEntries,
                            replication::lastContactMs),
                    Clock.SYSTEM,
                    Clock.SYSTEM.nowMs() + forMs,
                    new EventStream.Client(answer, limited.share()::sent),
                    threads::writeToReader,
                    end);
            continues.whenComplete((same, failure) ->
                    threads.writeToReader(failure == null ? stream : () -> stream.refuse(Failure.unwrap(failure))));
            isOpen = true;
        } finally {
            if (!isOpen) {
                unsubscribe.run();
            }
        }
    }

    /** For a client that resumes with nothing but an id. */
    private EventId.Format ids() {
        Identity own = node.storage().identity().load();
        return own.currentEpoch()
                .map(epoch -> EventId.Format.of(
                        epoch.logId(),
                        own.lineage(),
                        node.storage().log(),
                        node.storage().committed().get()))
                .orElse(EventId.Format.PLAIN);
    }
}
