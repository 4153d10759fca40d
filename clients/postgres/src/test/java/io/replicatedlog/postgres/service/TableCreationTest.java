package io.replicatedlog.postgres.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Startup waits for the creation of tables, but does not depend on the database. */
@Timeout(60)
class TableCreationTest {
    private final List<String> borrowed = new CopyOnWriteArrayList<>();

    @Test
    void shouldStartWhileTheDatabaseIsDown() {
        start(() -> {
            throw new SQLException("refused");
        });

        assertThat(borrowed).containsExactly("books");
    }

    @Test
    @Tag("exhaustive")
    void shouldStartWhileThePoolHangs() {
        CompletableFuture<Connection> never = new CompletableFuture<>();
        try {
            start(never::join);

            assertThat(borrowed).containsExactly("books");
        } finally {
            never.cancel(false);
        }
    }

    private void start(Callable<Connection> connections) {
        Map<String, String> values =
                Map.of("replicatedlog.inbox.create", "true", "replicatedlog.inbox.data-source", "books");
        new ServiceJobs(
                        ServiceSettings.of(name -> Optional.ofNullable(values.get(name)), values.keySet()),
                        name -> (DataSource) Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DataSource.class},
                                (pool, method, arguments) -> {
                                    borrowed.add(name);
                                    return connections.call();
                                }))
                .start();
    }
}
