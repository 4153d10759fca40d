package io.replicatedlog.api.read;

import io.replicatedlog.access.Rights;
import io.replicatedlog.age.AgeReading;
import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.UUID;

/** {@code GET /api/v1/ages}: this node's {@link AgeReading}, for the commands that delete from archives or trim by age. */
@Path("/v1/ages")
@ApplicationScoped
@RolesAllowed({Rights.BACKUP, Rights.TRIMMER, Rights.ADMIN})
public class AgesResource {

    private final UUID process = UUID.randomUUID();

    @Inject
    private MeasuredAges ages;

    @GET
    public Response ages() {
        AgeReading reading = ages.reading(process)
                .orElseThrow(() ->
                        new BadRequestProblem(ProblemType.NOT_FOUND, "This node has no log yet; ask another node"));
        return Response.ok(reading.text(), MediaType.TEXT_PLAIN_TYPE).build();
    }
}
