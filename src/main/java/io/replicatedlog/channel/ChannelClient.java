package io.replicatedlog.channel;

import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.io.InputStream;
import java.util.UUID;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * The two calls of a channel. Both directions are answers, because the REST client buffers the body of a request.
 * {@code @Timeout} limits the wait for the headers, and the client's read time-out the wait for each of the {@link Frames}.
 */
@Path("/api" + ChannelClient.PATH)
public interface ChannelClient extends AutoCloseable {

    String PATH = "/v1/internal/channel";

    /**
     * The primary asks a secondary to call back for {@link #batches}.
     *
     * @return an empty frame, or the cause of a failed call back as text; then an acknowledgement for each batch
     */
    @POST
    @Path("/acknowledgements")
    @Produces(Frames.MEDIA_TYPE)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    @Timeout
    InputStream acknowledgements(@QueryParam("id") UUID channel);

    /**
     * The secondary calls back.
     *
     * @return an empty frame, then the batches
     */
    @POST
    @Path("/batches")
    @Produces(Frames.MEDIA_TYPE)
    @Retry(maxRetries = 2, delay = 30, jitter = 20, maxDuration = 300, retryOn = ProcessingException.class)
    @Timeout
    InputStream batches(@QueryParam("id") UUID channel);

    /** Closes the socket. Closing the answer instead would first read it to its end. */
    @Override
    void close();
}
