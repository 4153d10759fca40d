package io.replicatedlog.http;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.util.Locale;

/**
 * Decompresses bodies with {@code Content-Encoding: gzip}, and refuses other encodings. The platform's own
 * decompression is not used, because it accepts a truncated body as complete.
 */
@Provider
public class ContentEncoding implements ContainerRequestFilter {

    private static final String GZIP = "gzip";

    @Override
    public void filter(ContainerRequestContext request) {
        String encoding = request.getHeaderString(HttpHeaders.CONTENT_ENCODING);
        if (encoding == null) {
            return;
        }
        switch (encoding.strip().toLowerCase(Locale.ROOT)) {
            case "", "identity" -> {}
            case GZIP, "x-gzip" -> request.setEntityStream(new GzipBody(request.getEntityStream(), System::nanoTime));
            default ->
                request.abortWith(Response.fromResponse(Problem.response(
                                ProblemType.UNSUPPORTED_MEDIA_TYPE,
                                "Send the body uncompressed, or compressed once with Content-Encoding: " + GZIP))
                        .header(HttpHeaders.ACCEPT_ENCODING, GZIP)
                        .build());
        }
    }
}
