package adapter.bare;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.messaging.Tracing;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;

/** An application without a database, tracing or settings. Its consumer always fails. */
@ApplicationScoped
public class OwnClient {
    @Produces
    @ApplicationScoped
    @Alternative
    @Priority(1)
    LogClient log(ApplicationExecutor executor) {
        return LogClient.builder(System.getenv("LOG_URL")).executor(executor).build();
    }

    void start(@Observes Startup event, LogClient log, Tracing tracing) {
        log.stream("bare").append("one");
        log.consume(
                "bare",
                "bare",
                new ConsumerOptions(),
                entry -> tracing.inSpan("bare", entry, any -> {
                    throw new HandlerUnavailableException("the printer is off");
                }));
    }
}
