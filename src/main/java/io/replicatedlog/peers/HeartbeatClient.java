package io.replicatedlog.peers;

import jakarta.json.JsonObject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * The REST API for heartbeats: reads the liveness check of one node. The time-out is set to
 * {@code REQUEST_TIMEOUT_MILLISECONDS} by {@link io.replicatedlog.peers.CallTimeout}; the client's connect and read
 * time-outs end a blocked socket call.
 */
@Path("/health/live")
public interface HeartbeatClient extends AutoCloseable {

    /**
     * Reads the health document.
     *
     * @throws jakarta.ws.rs.WebApplicationException if the status is an error; the caller closes its response
     */
    @GET
    @Timeout
    JsonObject live();

    @Override
    void close();
}
