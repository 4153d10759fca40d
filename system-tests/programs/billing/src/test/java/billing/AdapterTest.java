package billing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.arc.Arc;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.Events;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The injected inbox and outbox on Quarkus. */
@QuarkusTest
@KeptLog
class AdapterTest {
    public record Tried(int attempt) {}

    @Inject
    Inbox inbox;

    @Inject
    Outbox<Tried> outbox;

    @Inject
    Events<Tried> events;

    @Inject
    EntityManager database;

    @Inject
    TransactionSynchronizationRegistry transaction;

    @Test
    void shouldCommitOnlyTheAttemptThatSucceeds() {
        QuarkusTransaction.requiringNew().run(() -> {
            database.createNativeQuery("CREATE TABLE attempts (n int)").executeUpdate();
            outbox.append("asked", new Tried(0));
        });

        var consumer = inbox.table("adapter_inbox")
                .creatingTables()
                .consume("adapter", "asked", Tried.class, this::failTwice)
                .orElseThrow();
        try (consumer) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !events.history("tried").isEmpty());
        }

        assertEquals(List.of(new Tried(3)), events.history("tried"));
        assertEquals(
                List.of(3), database.createNativeQuery("SELECT n FROM attempts").getResultList());
    }

    private void failTwice(DeliveredEvent<Tried> event) throws IOException {
        assertTrue(Arc.container().requestContext().isActive());
        int attempt = event.delivery().attempt();
        database.createNativeQuery("INSERT INTO attempts VALUES (" + attempt + ")")
                .executeUpdate();
        outbox.append("tried", new Tried(attempt));
        if (attempt == 1) {
            throw new IOException("once");
        } else if (attempt == 2) {
            transaction.setRollbackOnly();
        }
    }
}
