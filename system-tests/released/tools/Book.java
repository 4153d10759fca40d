import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.EventType;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.Outbox;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Runs the consumer "ledger" with an inbox until its table has a number of rows. Run by ./record with the jar of the release:
 * TOKEN=… java Book.java URL JDBC_URL ROWS [renamed]
 */
public class Book {
    public record Booked() {}

    public record Noted() {}

    @EventType(value = "confirmed", formerly = "noted")
    public record Confirmed() {}

    public static void main(String[] arguments) throws InterruptedException {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(arguments[1]);
        JdbcTransactions transactions = new JdbcTransactions(database);
        boolean isRenamed = arguments.length > 3;
        CountDownLatch done = new CountDownLatch(1);
        try (LogClient log = LogClient.builder(arguments[0])
                .token(() -> System.getenv("TOKEN"))
                .mapper(new EventMapper(event -> "{}", (json, type) -> type == Noted.class ? new Noted() : type == Confirmed.class ? new Confirmed() : new Booked()))
                .build()) {
            Outbox<Booked> outbox = new Outbox<>(log.events(Booked.class), transactions);
            Outbox<Noted> noted = new Outbox<>(log.events(Noted.class), transactions);
            Outbox<Confirmed> confirmed = new Outbox<>(log.events(Confirmed.class), transactions);
            try (LogConsumer ledger = new Inbox(log, transactions).consume("ledger", "payment-*", new ConsumerOptions(), entry -> {
                outbox.append("booking-1", new Booked());
                outbox.append("booking-1", new Booked());
                if (isRenamed) {
                    confirmed.append("confirmation-1", new Confirmed());
                } else {
                    noted.append("confirmation-1", new Noted());
                }
                try (PreparedStatement insert = transactions
                        .connection()
                        .prepareStatement("INSERT INTO ledger (stream, message) VALUES (?, ?) RETURNING n")) {
                    insert.setString(1, entry.stream());
                    insert.setString(2, entry.message());
                    ResultSet row = insert.executeQuery();
                    if (row.next() && row.getString(1).equals(arguments[2])) {
                        done.countDown();
                    }
                }
            })) {
                if (!done.await(2, TimeUnit.MINUTES)) {
                    throw new IllegalStateException("The entries did not arrive: " + ledger.failure());
                }
            }
        }
    }
}
