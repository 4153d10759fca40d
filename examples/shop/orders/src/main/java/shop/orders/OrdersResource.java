package shop.orders;

import io.replicatedlog.client.cdi.ApplicationExecutor;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.FormParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;

/** The HTTP interface. The log stores each command in the audit trail first, also a command that is then refused. */
@Path("/orders/{id: [A-Za-z0-9-]{1,40}}")
@Produces(MediaType.TEXT_PLAIN)
@ApplicationScoped
public class OrdersResource {

    public record Command(String command, String order) {}

    @Inject
    private Orders orders;

    @Inject
    private ApplicationExecutor executor;

    @Inject
    @Channel("audit")
    private Emitter<Command> audit;

    @POST
    public CompletionStage<Response> place(@PathParam("id") String id, @FormParam("cents") long cents) {
        if (cents < 1) {
            return CompletableFuture.completedStage(answer(Status.BAD_REQUEST, "cents must be 1 or more"));
        }
        return audited(
                new Command("place", id),
                () -> orders.place(id, cents)
                        ? answer(Status.CREATED, "placed")
                        : answer(Status.CONFLICT, "exists already"));
    }

    @POST
    @Path("shipment")
    public CompletionStage<Response> ship(@PathParam("id") String id) {
        return audited(
                new Command("ship", id),
                () -> orders.ship(id)
                        ? answer(Status.CREATED, "shipped")
                        : answer(Status.CONFLICT, "not billed, or shipped already"));
    }

    @GET
    @Produces(MediaType.APPLICATION_JSON)
    public List<Event> history(@PathParam("id") String id) {
        return orders.history(id);
    }

    /** The emitter needs a thread of the server for its answer, so no request blocks on it. */
    private CompletionStage<Response> audited(Command command, Supplier<Response> work) {
        return audit.send(command).thenApplyAsync(stored -> work.get(), executor);
    }

    private static Response answer(Status status, String text) {
        return Response.status(status).entity(text + "\n").build();
    }
}
