package io.replicatedlog.system.operation.archive;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Produces the client of this application, in place of the client that the jar produces. */
@ApplicationScoped
public class ArchiveLog {

    static final int MAX_MESSAGE_BYTES = 10;

    @Produces
    @ApplicationScoped
    @Alternative
    @Priority(1)
    LogClient log(ApplicationExecutor executor, @ConfigProperty(name = "replicatedlog.client.nodes") String[] nodes) {
        return LogClient.builder(nodes)
                .executor(executor)
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .build();
    }

    void close(@Disposes LogClient log) {
        log.close();
    }
}
