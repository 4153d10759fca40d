package orders;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.junit.TestLog;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the built service on the Liberty in {@code WLP_HOME}. */
@KeptLog
class OrdersIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void announcesOnlyACommittedOrder(TestLog node, LogClient log) throws Exception {
        ProcessBuilder liberty = new ProcessBuilder(System.getenv("WLP_HOME") + "/bin/server", "run", "orders");
        liberty.environment()
                .put("WLP_USER_DIR", Path.of("target/usr").toAbsolutePath().toString());
        liberty.environment().put("REPLICATEDLOG_CLIENT_NODES", node.url());
        Process server = liberty.redirectErrorStream(true)
                .redirectOutput(Path.of("target/server.log").toFile())
                .start();
        try {
            await().atMost(LIMIT).ignoreExceptions().until(() -> call("GET", "/health/ready") == 200);

            assertEquals(500, call("PUT", "/orders/17?cents=0"));
            assertEquals(204, call("PUT", "/orders/17?cents=1200"));

            Events<OrderEvent> events = log.events(OrderEvent.class);
            await().atMost(LIMIT).until(() -> !events.history("order-17").isEmpty());
            assertEquals(List.of(new OrderEvent.Placed("17", 1200)), events.history("order-17"));
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    private static int call(String method, String path) throws Exception {
        URI url = URI.create("http://127.0.0.1:" + System.getenv("PORT") + path);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(url)
                                .method(method, BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.discarding())
                .statusCode();
    }
}
