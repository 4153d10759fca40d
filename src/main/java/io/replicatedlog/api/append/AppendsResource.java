package io.replicatedlog.api.append;

import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.Reads;
import io.replicatedlog.api.append.Submission.Sender;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.Place;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.NodeConfig;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code POST /api/v1/appends}: independent appends in one request, each with its own key, conditions and outcome. */
@Path("/v1/appends")
@ApplicationScoped
@RolesAllowed({Rights.WRITER, Rights.ADMIN})
public class AppendsResource {

    private static final String PATH = "/api/v1/appends";

    /** The heap of one line's result, which stays until the client has read the response. A problem is the largest. */
    private static final long RESULT_BYTES = 1_000;

    @Inject
    private ClientAccess access;

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Appends appends;

    @Inject
    private ClientHeap heap;

    @POST
    @Consumes(JsonBody.ND_JSON)
    @Reads(headers = {LastEntry.HEADER, Place.HEADER})
    @LimitedRoles(Scope.WRITES_SOME)
    public CompletionStage<Response> append(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        AppendCondition.refuseHeaders(headers);
        Sender sender = Sender.of(headers, http, access);
        Map<String, List<String>> forwarded = AppendResource.forwarded(headers);
        HeapBudget.Lease lease = heap.forResponse(http, sender.permit().caller().name());
        return appends.answer(
                sender,
                http.getContentLengthLong(),
                () -> bodies.read(body, http.getContentLengthLong(), bytes -> decode(bytes, sender, forwarded, lease)));
    }

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    @Reads(headers = {LastEntry.HEADER, Place.HEADER})
    @LimitedRoles(Scope.WRITES_SOME)
    public CompletionStage<Response> appendArray(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        AppendCondition.refuseHeaders(headers);
        Sender sender = Sender.of(headers, http, access);
        Map<String, List<String>> forwarded = new HashMap<>(AppendResource.forwarded(headers));
        forwarded.put(HttpHeaders.CONTENT_TYPE, List.of(JsonBody.ND_JSON));
        HeapBudget.Lease lease = heap.forResponse(http, sender.permit().caller().name());
        return appends.answer(
                        sender,
                        http.getContentLengthLong(),
                        () -> bodies.read(
                                body,
                                http.getContentLengthLong(),
                                bytes -> decode(AppendArrays.toLines(bytes), sender, forwarded, lease)))
                .thenApply(AppendArrays::toArray);
    }

    /** A body that is malformed or too large becomes one refused append. */
    private Submission decode(byte[] body, Sender sender, Map<String, List<String>> headers, HeapBudget.Lease lease) {
        Supplier<ForwardedRequest> forPrimary = () -> new ForwardedRequest(PATH, headers, body);
        List<Submission.Item> items;
        try {
            items = AppendLine.readAll(body, config);
        } catch (BadRequestProblem e) {
            return new Submission(sender, List.of(new Submission.Item(null, e)), false, forPrimary);
        }
        ClientHeap.reserve(lease, RESULT_BYTES * items.size());
        return new Submission(sender, items, true, forPrimary);
    }
}
