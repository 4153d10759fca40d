package io.replicatedlog.api.peer;

import io.replicatedlog.api.FromNodes;
import io.replicatedlog.channel.ChannelClient;
import io.replicatedlog.channel.Channels;
import io.replicatedlog.channel.Frames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.OpenAnswer;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.Suspended;
import jakarta.ws.rs.core.Context;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** The two calls of a channel: {@link ChannelClient}. */
@Path(ChannelClient.PATH)
@Produces(Frames.MEDIA_TYPE)
@FromNodes
@ApplicationScoped
public class ChannelResource {

    @Inject
    private NodeConfig config;

    @Inject
    private Channels channels;

    @Inject
    private Replica replica;

    @Inject
    private ReplicationBlock testingBlock;

    @Inject
    private Shutdown shutdown;

    /** This node calls back the primary that it follows. The caller cannot name another address. */
    @POST
    @Path("/acknowledgements")
    public void acknowledgements(
            @QueryParam("id") String id, @Context HttpServletRequest request, @Suspended AsyncResponse suspended)
            throws IOException {
        if (!config.usesChannels()) {
            throw new BadRequestProblem(ProblemType.NOT_FOUND, "This node has replicatedlog.channels=off");
        }
        UUID channel = channel(id);
        URI primary = replica.status()
                .primary()
                .orElseThrow(() -> new BadRequestProblem(ProblemType.PRIMARY_UNKNOWN, "This node follows no primary"));
        channels.receive(channel, primary, () -> begin(request), this::store);
    }

    /** Under the block, the primary must repeat the batch in a single call, which is then delayed. */
    private Optional<Supplier<Acknowledgement>> store(Batch batch) {
        return testingBlock.isOn() ? Optional.empty() : Optional.of(replica.write(batch));
    }

    @POST
    @Path("/batches")
    public void batches(
            @QueryParam("id") String id, @Context HttpServletRequest request, @Suspended AsyncResponse suspended)
            throws IOException {
        if (!channels.calledBack(channel(id), () -> begin(request))) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "This node is not opening a channel with this id");
        }
    }

    private static UUID channel(String id) {
        return Query.uuid("id", id, "a channel");
    }

    /** The answer ends as soon as the node stops, because the server would wait for it. */
    private OpenAnswer begin(HttpServletRequest request) throws IOException {
        if (shutdown.isStopping()) {
            throw Shutdown.refusal();
        }
        OpenAnswer answer = OpenAnswer.begin(request, Frames.MEDIA_TYPE);
        shutdown.unlessStopped(answer.closed()).whenComplete((closed, stopped) -> answer.close());
        return answer;
    }
}
