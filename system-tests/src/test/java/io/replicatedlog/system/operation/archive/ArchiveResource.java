package io.replicatedlog.system.operation.archive;

import io.replicatedlog.client.LogClient;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code POST /archive/notes}: answers with the note's offset in the log, or with the reason why the client refuses it. */
@Path("/notes")
@ApplicationScoped
public class ArchiveResource {

    @Inject
    private LogClient log;

    @POST
    public CompletionStage<String> note(String note) {
        try {
            return log.append(note).thenApply(appended -> Long.toString(appended.offset()));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(e.getMessage());
        }
    }
}
