package io.replicatedlog.peers;

import io.replicatedlog.protocol.Batch;
import jakarta.json.JsonObject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.UUID;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * The REST API for calls to one node. {@code @Retry} covers brief failures, such as a kept-alive connection that the
 * other side has closed; the caller repeats calls after longer ones. {@code maxDuration} prevents a retry after a slow
 * failure. The time-out is set to {@code REQUEST_TIMEOUT_MILLISECONDS} by {@link CallTimeout}. It
 * ends the wait of the caller; the client's connect and read time-outs end a blocked socket call.
 *
 * <p>Fetches have only the read time-out. On a thin link a large record arrives late, and {@code @Timeout} would then discard it.
 */
@Path("/api/v1/internal")
public interface PeerClient extends AutoCloseable {

    /**
     * Sends a batch. Idempotent: the node skips entries that it already has.
     *
     * @return the acknowledgement
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/replicate")
    @Consumes(Batch.MEDIA_TYPE)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    @Timeout
    JsonObject replicate(byte[] batch);

    /**
     * Requests a vote. Idempotent: the same candidate gets the same vote.
     *
     * @return the position of the node's log
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/promise")
    @Consumes(MediaType.APPLICATION_JSON)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    @Timeout
    JsonObject requestVote(JsonObject request);

    /**
     * Requests a pre-vote.
     *
     * @return the position of the node's log
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/question")
    @Consumes(MediaType.APPLICATION_JSON)
    @Timeout
    JsonObject requestPreVote(JsonObject request);

    /**
     * Exchanges reports with the node, at the path of pre-votes.
     *
     * @return its report
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/question")
    @Consumes(MediaType.APPLICATION_JSON)
    @Timeout
    JsonObject ping(JsonObject ping);

    /**
     * Transfers leadership: the node starts an election.
     *
     * @return an empty object
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/stand")
    @Consumes(MediaType.APPLICATION_JSON)
    @Timeout
    JsonObject startElection(JsonObject handover);

    /**
     * Requests the read index from the primary.
     *
     * @return the read index
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/read-index")
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    @Timeout
    JsonObject readIndex();

    /**
     * Fetches records.
     *
     * @param from the first offset
     * @param previousEpoch the epoch of the preceding entry; 0 for none
     * @param maxBytes the largest size of the records
     * @return encoded records, at least one if the node has one
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @GET
    @Path("/records")
    @Produces(Batch.RECORDS_MEDIA_TYPE)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    byte[] records(
            @QueryParam("from") long from,
            @QueryParam("previousEpoch") long previousEpoch,
            @QueryParam("maxBytes") int maxBytes);

    /**
     * Fetches records that the node knows to be committed.
     *
     * @param log the id of the log
     * @param from the first offset
     * @param previousEpoch the epoch of the preceding entry; 0 for none
     * @param maxBytes the largest size of the records
     * @return encoded records, at least one if the node has one
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @GET
    @Path("/committed")
    @Produces(Batch.RECORDS_MEDIA_TYPE)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    byte[] committed(
            @QueryParam("log") UUID log,
            @QueryParam("from") long from,
            @QueryParam("previousEpoch") long previousEpoch,
            @QueryParam("maxBytes") int maxBytes);

    /**
     * Fetches the ages that the node has measured for the entries below an offset.
     *
     * @param previousEpoch the epoch of the entry before the end
     * @return as {@link io.replicatedlog.age.Ages#text}; empty if the node has other entries
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @GET
    @Path("/ages")
    @Produces(MediaType.TEXT_PLAIN)
    String ages(
            @QueryParam("log") UUID log, @QueryParam("end") long end, @QueryParam("previousEpoch") long previousEpoch);

    /**
     * Exchanges reports about the sites.
     *
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @POST
    @Path("/site")
    @Consumes(MediaType.APPLICATION_JSON)
    @Timeout
    JsonObject site(JsonObject call);

    @Override
    void close();
}
