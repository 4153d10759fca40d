package contract;

import contract.Event.Billed;
import contract.Event.Paid;
import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.LogConsumer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The consumers of the scenarios. Each one reads the stream {@code order-NAME}, and writes to the table {@code effects}. */
record Handlers(Adapter adapter, String name) {

    private static final ConsumerOptions QUICK = new ConsumerOptions().positionPeriod(Duration.ofSeconds(1));

    LogConsumer start(String kind) {
        String stream = "order-" + name;
        return switch (kind) {
            case "raw" -> adapter.inbox().consume(name, stream, QUICK, entry -> save(entry, orderIn(entry)));
            case "demanding" -> {
                LogConsumer consumer =
                        adapter.inbox().consume(name, stream, QUICK.onDemand(), entry -> save(entry, orderIn(entry)));
                consumer.request(100);
                yield consumer;
            }
            case "late" ->
                adapter.inbox()
                        .consume(
                                name,
                                stream,
                                QUICK.fromEnd().withErasures(),
                                entry -> save(entry, entry.erasure() ? "erasure" : orderIn(entry)));
            case "copying" -> adapter.inbox().consume(name, stream + "-*", QUICK.withErasures(), this::copy);
            case "upserting" ->
                adapter.log().consume(name, stream.replace("-plain", "") + "-*", QUICK.withErasures(), this::upsert);
            case "counting" ->
                adapter.inbox()
                        .consume(
                                name,
                                stream + "-*",
                                QUICK.parallel(8).attempts(1),
                                entry -> adapter.storage().count());
            default ->
                adapter.inbox()
                        .consume(
                                name,
                                stream,
                                adapter.log().events(Paid.class),
                                QUICK.attempts(2),
                                event -> bill(kind, event));
        };
    }

    private void bill(String kind, DeliveredEvent<Paid> event) throws Exception {
        String order = event.data().order();
        String next = event.stream() + "-next";
        save(event.delivery(), order);
        if ("slow".equals(order)) {
            TimeUnit.SECONDS.sleep(2);
        }
        if ("swallows".equals(order)) {
            adapter.beforeCommit(adapter::swallowSqlError);
            return;
        }
        if ("renamed".equals(kind)) {
            adapter.renamedOutbox().append(next, new Event.Invoiced(order));
        } else {
            adapter.outbox().append(next, new Billed(order));
        }
        if ("failing".equals(kind) && event.delivery().attempt() == 1) {
            adapter.appendSeparately(next, new Billed("failed"));
            throw new IOException("The card was declined");
        }
        if ("failing".equals(kind)) {
            adapter.outbox().append(next, new Billed("charged"));
        }
    }

    /** The manual's recipe with an inbox. */
    private void copy(Delivery entry) throws SQLException {
        if (entry.erasure()) {
            delete(entry.erased().sql("stream", "log_offset", "log_time"));
        } else {
            save(entry, orderIn(entry));
        }
    }

    /** Its recipe without one. */
    private void upsert(Delivery entry) throws Exception {
        adapter.inNewTransaction(() -> {
            try {
                if (!entry.erasure()) {
                    delete("text = '" + orderIn(entry) + "'");
                }
                copy(entry);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static String orderIn(Delivery entry) {
        return entry.message().replaceFirst(".*\"order\":\"([^\"]*).*", "$1");
    }

    private void save(Delivery entry, String text) throws SQLException {
        adapter.storage()
                .update(
                        "INSERT INTO effects (consumer, text, stream, log_offset, log_time) VALUES ('%s', '%s', '%s', %d, %d)"
                                .formatted(name, text, entry.stream(), entry.offset(), entry.timestamp()));
    }

    private void delete(String condition) throws SQLException {
        adapter.storage().update("DELETE FROM effects WHERE consumer = '" + name + "' AND " + condition);
    }
}
