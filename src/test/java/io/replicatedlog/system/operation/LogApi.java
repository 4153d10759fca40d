package io.replicatedlog.system.operation;

import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;

/** The public API of a node, as an application declares it. The JSON binding of MicroShed Testing cannot read records. */
@Path("/api/v1")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
public interface LogApi {

    @POST
    @Path("/append")
    Appended append(Append append);

    @POST
    @Path("/append")
    Appended appendOnce(@HeaderParam("Idempotency-Key") String key, Append append);

    @POST
    @Path("/append")
    Appended appendIf(@HeaderParam("If-Match") String end, Append append);

    @POST
    @Path("/streams/{name}")
    Appended appendToStream(@PathParam("name") String name, Append append);

    @GET
    @Path("/entries")
    Page read(@QueryParam("from") long from, @QueryParam("limit") int limit, @QueryParam("level") String level);

    @GET
    @Path("/streams/{name}")
    Page readStream(@PathParam("name") String name, @QueryParam("level") String level);

    final class Append {
        public final String message;
        public final int w;

        Append(String message, int w) {
            this.message = message;
            this.w = w;
        }
    }

    final class Appended {
        public long offset;
        public int acks;
    }

    final class Entry {
        public String message;
    }

    final class Page {
        public List<Entry> entries;
        public long next;

        List<String> messages() {
            return entries.stream().map(entry -> entry.message).toList();
        }
    }

    final class Problem {
        public String type;
        public String appended;
        public long end;
    }
}
