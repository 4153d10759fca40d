package io.replicatedlog.api.append;

import static io.replicatedlog.api.SampleBeans.stub;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Caller;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Revocations;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.SampleBeans;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.api.ingest.IngestResource;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.threads.ManualThreads;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.tracing.Tracing;
import io.replicatedlog.wiring.ReplicationBean;
import jakarta.enterprise.inject.Instance;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;

/**
 * A node of a {@link SampleCluster} with the resources that append, but without the filters before them. A token is a name and its
 * roles, separated by spaces.
 */
public final class SampleServer {

    final NodeConfig config;
    public final ReplicatedLogNode node;
    public final SampleBeans beans = new SampleBeans();

    /** The values of the counters, by their name and their labels. */
    final Map<String, Long> counters = new HashMap<>();

    Revocations revocations = Revocations.NONE;

    private final List<Runnable> primaryListeners = new ArrayList<>();
    private final HttpHeaders headers = stub(HttpHeaders.class, this::ofHeaders);
    private final UriInfo uri = stub(UriInfo.class, (method, none) -> ofUri(method));
    private final HttpServletRequest http = stub(HttpServletRequest.class, this::ofServlet);

    private ForwardedRequest request;

    SampleServer(SampleCluster cluster, NodeConfig config, int number) {
        this.config = config;
        NodeThreads threads = new ManualThreads(cluster.time);
        ReadOnlyMode readOnlyMode = new ReadOnlyMode();
        node = new ReplicatedLogNode(
                config,
                new Liveness(),
                readOnlyMode,
                signals -> Storage.inMemory(1 << 24, new UUID(2, number), signals),
                cluster.connectionsOf(config.url()),
                new ReplicatedLogNode.Runtime(
                        new ReplicatedLogNode.Threads(threads, threads, threads, threads, threads, Runnable::run),
                        threads,
                        cluster,
                        new Random(number),
                        () -> SampleCluster.LOG_ID,
                        0,
                        () -> false,
                        1_000,
                        5_000),
                Tracing.none(),
                new ReplicatedLogNode.Listener() {
                    @Override
                    public void primaryChanged() {
                        primaryListeners.forEach(Runnable::run);
                    }
                });
        beans.with(NodeConfig.class, config)
                .with(ReplicatedLogNode.class, node)
                .with(Leadership.class, node.leadership())
                .with(IdentityStore.class, node.storage().identity())
                .with(ReadOnlyMode.class, readOnlyMode)
                .with(NodeThreads.class, threads)
                .with(HttpHeaders.class, headers)
                .with(UriInfo.class, uri)
                .with(Optional.class, Optional.empty())
                .with(MetricRegistry.class, registry())
                .with(Forwarder.class, cluster.forwarder)
                .with(ClientAccess.class, new ClientAccess() {
                    @Override
                    public Permit permit(HttpServletRequest any) {
                        return permitOfRequest();
                    }
                })
                .with(ReplicationBean.class, new ReplicationBean() {
                    @Override
                    public void whenPrimaryChanges(Runnable task) {
                        primaryListeners.add(task);
                    }
                });
        @SuppressWarnings("unchecked")
        Instance<BodyFormat> formats = stub(
                Instance.class,
                (method, none) -> List.of(new JsonFormat(), new LinesFormat()).iterator());
        beans.get(BodyFormats.class).register(formats);
    }

    /** The answer comes when the test advances the time. */
    CompletableFuture<Answer> post(ForwardedRequest next) {
        request = next;
        try {
            return route().thenApply(SampleServer::answer).toCompletableFuture();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.completedFuture(answer(ProblemMapper.answer(e)));
        }
    }

    private CompletionStage<Response> route() throws IOException {
        String[] path = URI.create(request.path()).getPath().split("/");
        InputStream body = new ByteArrayInputStream(request.body());
        return switch (path[3]) {
            case "append" -> beans.get(AppendResource.class).append(http, body);
            case "streams" -> beans.get(StreamAppendResource.class).append(path[4], http, body);
            case "ingest" ->
                path.length == 5
                        ? beans.get(IngestResource.class).ingest(path[4], uri, headers, http, body)
                        : beans.get(IngestResource.class).exportLogs(path[4], uri, headers, http, body);
            default ->
                JsonBody.ND_JSON.equals(header(HttpHeaders.CONTENT_TYPE))
                        ? beans.get(AppendsResource.class).append(headers, http, body)
                        : beans.get(AppendsResource.class).appendArray(headers, http, body);
        };
    }

    private static Answer answer(Response response) {
        Map<String, String> fields = new HashMap<>();
        response.getHeaders().forEach((name, values) -> fields.put(name, String.valueOf(values.get(0))));
        Object entity = response.getEntity();
        return new Answer(
                response.getStatus(),
                fields,
                entity instanceof ShortBody body
                        ? body.bytes()
                        : String.valueOf(entity).getBytes(UTF_8));
    }

    private Permit permitOfRequest() {
        String token = Objects.toString(header(HttpHeaders.AUTHORIZATION), header(HttpHeaders.COOKIE));
        List<String> words = List.of(Objects.toString(token, "nobody").split(" "));
        Set<String> roles = Set.copyOf(words.subList(1, words.size()));
        return new Permit(
                new Caller(words.get(0), roles, "groups", new Rights(roles), "id", Long.MAX_VALUE),
                revocations,
                refusal -> {});
    }

    private Object ofHeaders(String method, Object name) {
        return switch (method) {
            case "getHeaderString" -> header(name);
            case "getRequestHeader" -> request.headers().get(name);
            case "getMediaType" -> MediaType.valueOf(header(HttpHeaders.CONTENT_TYPE));
            default -> {
                MultivaluedMap<String, String> all = new MultivaluedHashMap<>();
                all.putAll(request.headers());
                yield all;
            }
        };
    }

    private Object ofUri(String method) {
        URI target = config.url().resolve(request.path());
        MultivaluedMap<String, String> query = new MultivaluedHashMap<>();
        Stream.ofNullable(target.getQuery())
                .flatMap(all -> Stream.of(all.split("&")))
                .forEach(one -> query.add(one.split("=")[0], one.split("=")[1]));
        return "getRequestUri".equals(method) ? target : query;
    }

    private Object ofServlet(String method, Object name) {
        return switch (method) {
            case "getRemotePort" -> 1;
            case "getContentLengthLong" -> (long) request.body().length;
            case "getHeader" -> header(name);
            default -> "127.0.0.1";
        };
    }

    private String header(Object name) {
        List<String> values = request.headers().get(name);
        return values == null ? null : String.join(",", values);
    }

    private MetricRegistry registry() {
        return (MetricRegistry) Proxy.newProxyInstance(
                Thread.currentThread().getContextClassLoader(),
                new Class<?>[] {MetricRegistry.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "timer" -> stub(Timer.class, (update, value) -> null);
                    case "counter" ->
                        counter((Metadata) arguments[0], arguments.length > 1 ? (Tag[]) arguments[1] : new Tag[0]);
                    default -> null;
                });
    }

    private Counter counter(Metadata metric, Tag... labels) {
        String series = Stream.of(labels)
                .map(label -> " " + label.getTagValue())
                .collect(Collectors.joining("", metric.getName(), ""));
        counters.putIfAbsent(series, 0L);
        return stub(Counter.class, (inc, by) -> counters.merge(series, by instanceof Long more ? more : 1L, Long::sum));
    }
}
