package bare;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Application;

/** The reference of {@code StartupBenchmark}: one CDI bean that answers the readiness probe. */
@ApplicationPath("/api")
public class BareApplication extends Application {

    @Path("/v1/ready")
    @ApplicationScoped
    public static class Ready {

        @GET
        @Produces("application/json")
        public String ready() {
            return "{\"ready\":true}";
        }
    }
}
