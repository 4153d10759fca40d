package io.replicatedlog.api.append;

import io.replicatedlog.api.Reads;
import io.replicatedlog.http.JsonBody;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.NameBinding;
import jakarta.ws.rs.NotSupportedException;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Chooses the {@link BodyFormat} of a request by its {@code Content-Type}. Thread-safe. */
@Provider
@BodyFormats.Accepted
@Priority(Priorities.AUTHENTICATION - 1) // 415 precedes other refusals, as with @Consumes on a resource
@ApplicationScoped
public class BodyFormats implements ContainerRequestFilter {

    /** Marks a resource method that accepts every format. */
    @NameBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Accepted {}

    private static final MediaType LINES = MediaType.valueOf(JsonBody.ND_JSON);

    private final Map<MediaType, BodyFormat> byType = new ConcurrentHashMap<>();

    @Inject
    void register(Instance<BodyFormat> formats) {
        for (BodyFormat format : formats) {
            for (String type : format.getClass().getAnnotation(Consumes.class).value()) {
                byType.put(MediaType.valueOf(type), format);
            }
        }
    }

    @Override
    public void filter(ContainerRequestContext request) {
        Reads reads = of(request.getMediaType()).getClass().getAnnotation(Reads.class);
        if (reads != null) {
            request.setProperty(Reads.OF_BODY, reads);
        }
    }

    /** Ignores the parameters of the type. A wildcard that includes NDJSON means NDJSON. */
    BodyFormat of(MediaType type) {
        BodyFormat format = type == null
                ? null
                : byType.get(type.isCompatible(LINES) ? LINES : new MediaType(type.getType(), type.getSubtype()));
        if (format == null) {
            throw new NotSupportedException();
        }
        return format;
    }
}
