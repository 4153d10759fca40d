package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.WithPostgres;
import java.io.IOException;
import java.sql.SQLException;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules of the typed outbox hold for an erasure as for an event. */
class TypedOutboxIT extends WithPostgres {

    private final LogClient log = LogClient.of("http://127.0.0.1:1");

    private Transactions transactions;
    private Outbox<Noted> outbox;
    private boolean checksCommit;

    record Noted(String text) {}

    enum Write {
        APPEND((outbox, text) -> outbox.append("order-1", new Noted(text))),
        ERASE((outbox, text) -> outbox.erase("order-1", text));

        private final BiConsumer<Outbox<Noted>, String> call;

        Write(BiConsumer<Outbox<Noted>, String> call) {
            this.call = call;
        }
    }

    @BeforeEach
    void createTables() {
        db.sql(new Schema("outbox", "sent").script());
        transactions = new JdbcTransactions(pool);
        outbox = new Outbox<>(log.events(Noted.class), new OfFramework()).table("sent");
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void shouldEraseNoPrefix() {
        assertThatIllegalStateException()
                .isThrownBy(() -> transactions.run(() -> outbox.erase("order-*", "a request")))
                .withStackTraceContaining("stream_name_is_valid");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAskForACheckOfTheCommit(Write write) throws Exception {
        transactions.run(() -> write.call.accept(outbox, "text"));

        assertThat(checksCommit).isTrue();
        assertThat(db.sql("SELECT stream, erases FROM sent WHERE message LIKE '%text%'"))
                .containsExactly(write == Write.ERASE ? "order-1|t" : "order-1|f");
    }

    @ParameterizedTest
    @EnumSource
    void shouldWriteNothingWithoutACommitOrWithAChangedText(Write write) {
        assertThatIllegalStateException().isThrownBy(() -> write.call.accept(outbox, "outside"));
        assertThatThrownBy(() -> transactions.run(() -> {
                    write.call.accept(outbox, "rolled back");
                    throw new IOException();
                }))
                .isInstanceOf(IOException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> transactions.run(() -> write.call.accept(outbox, "\ud800")));

        assertThat(db.sql("TABLE sent")).isEmpty();
    }

    /** Like Spring and JTA, it checks a commit only on request. */
    private final class OfFramework implements Transactions {
        @Override
        public DataSource dataSource() {
            return pool;
        }

        @Override
        public void run(Work work) throws Exception {
            transactions.run(work);
        }

        @Override
        public <T> T join(Statements<T> statements) throws SQLException {
            return transactions.join(statements);
        }

        @Override
        public void checkBeforeCommit() {
            checksCommit = true;
        }
    }
}
