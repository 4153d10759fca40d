package adapter.ledger;

import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Application;

@Path("{fault}")
@ApplicationScoped
public class Requests {
    @ApplicationPath("/")
    public static class Root extends Application {}

    @Inject
    Outbox<Ledger.Asked> outbox;

    @PUT
    @Transactional
    public String inTransaction(@PathParam("fault") String fault) {

        try {
            outbox.append("asked", new Ledger.Asked(fault));
            return "written";
        } catch (IllegalStateException e) {
            return e.getMessage();
        }
    }
}
