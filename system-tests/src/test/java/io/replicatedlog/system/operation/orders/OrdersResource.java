package io.replicatedlog.system.operation.orders;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.LogReadiness;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.Readiness;

/**
 * {@code POST /orders} answers with the order's offset in the log, once a majority holds it. {@code GET /orders} answers with the
 * number of orders that this deployment has read there.
 */
@Path("/orders")
@ApplicationScoped
public class OrdersResource {

    @Inject
    private LogClient log;

    private final LongAdder seen = new LongAdder();

    private final Instant deployed = Instant.now();

    /** The client ends the follower together with the application. */
    @PostConstruct
    void follow() {
        log.feed().follow(Bookmark.START, event -> seen.add(event instanceof FeedEvent.Entry ? 1 : 0));
    }

    @GET
    public String seen() {
        return deployed + " " + seen;
    }

    /** The context that an application finds when an answer has arrived. */
    @POST
    @Path("context")
    public CompletionStage<String> context() {
        return log.append("an order").thenApply(appended -> {
            try {
                return InitialContext.doLookup("java:app/AppName") + " "
                        + ConfigProvider.getConfig().getValue("orders.currency", String.class) + " "
                        + CDI.current().select(OrdersResource.class).isResolvable();
            } catch (NamingException e) {
                return e.toString();
            }
        });
    }

    @POST
    public CompletionStage<String> order(String order) {
        return log.append(order).thenApply(appended -> Long.toString(appended.offset()));
    }

    @Produces
    @Readiness
    HealthCheck readiness() {
        return new LogReadiness(log);
    }
}
