package io.replicatedlog.api;

import static io.replicatedlog.api.SampleBeans.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.enterprise.inject.Instance;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.UriInfo;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogIdsTest {

    private static final Map<String, String> IDS =
            Map.of("own", SampleCluster.LOG_ID.toString(), "other", new UUID(9, 9).toString(), "short", "1-1-1-1-1");

    private final IdentityStore identity =
            new SampleCluster(Map.of()).primary.node.storage().identity();
    private final Map<Object, Object> properties = new HashMap<>();

    /** The last columns are the outcomes of the filter, and of the check after a wait. */
    @ParameterizedTest
    @CsvSource({
        "     ,      ,             , read,    passes,       passes",
        "own  ,      ,             , read,    passes,       passes",
        "other,      ,             , read,    LOG_REPLACED, passes",
        "     , other,             , read,    LOG_REPLACED, passes",
        "own  , other,             , read,    passes,       passes",
        "other, own  ,             , read,    LOG_REPLACED, passes",
        "short,      ,             , read,    BAD_REQUEST,  passes",
        "other,      , linearizable, read,    passes,       LOG_REPLACED",
        "other,      ,             , confirm, passes,       LOG_REPLACED",
        "other,      , committed   , confirm, LOG_REPLACED, passes"
    })
    void shouldRefuseAReadOfAnotherLog(
            String header, String parameter, String level, String route, String atOnce, String afterWait)
            throws NoSuchMethodException {
        LogIds filter = filter(route, identity, "true");
        MultivaluedMap<String, String> query = new MultivaluedHashMap<>();
        query.putSingle("logId", id(parameter));
        query.putSingle("level", level);

        assertThat(outcome(() -> filter.filter(request(id(header), query)))).isEqualTo(atOnce);
        assertThat(outcome(LogIds.repeatedCheck(stub(HttpServletRequest.class, (name, key) -> properties.get(key)))))
                .isEqualTo(afterWait);
    }

    @ParameterizedTest
    @CsvSource({"none, true, passes", "none, false, NOT_READY", "unfinished, true, NOT_READY", "whole, false, passes"})
    void shouldLetNoMissingOrHalfCopiedLogPassForAWholeOne(String log, String mayCreateLog, String expected)
            throws NoSuchMethodException {
        Identity empty = Identity.create(new UUID(2, 2));
        Identity following = empty.following(
                        new Epoch(SampleCluster.LOG_ID, 7),
                        Optional.of(new UUID(3, 3)),
                        Optional.of(URI.create("http://primary:8080")),
                        Optional.empty())
                .complete();
        Identity stored = Map.of("none", empty, "unfinished", following, "whole", following.matchedEpoch())
                .get(log);
        LogIds filter = filter("read", stub(IdentityStore.class, (name, none) -> stored), mayCreateLog);

        assertThat(outcome(() -> filter.filter(request(null, new MultivaluedHashMap<>()))))
                .isEqualTo(expected);
    }

    private static LogIds filter(String route, IdentityStore identity, String mayCreateLog)
            throws NoSuchMethodException {
        NodeConfig config = new NodeConfigReader(
                        name -> Optional.of(mayCreateLog).filter(any -> "replicatedlog.create-log".equals(name)),
                        1 << 30,
                        type -> false)
                .read();
        // The filter asks for each once, and in this order.
        Iterator<Object> beans = List.of(config, identity).iterator();
        Method method = LogIdsTest.class.getDeclaredMethod(route);
        return new SampleBeans()
                .with(ResourceInfo.class, stub(ResourceInfo.class, (name, none) -> method))
                .with(Instance.class, stub(Instance.class, (name, none) -> beans.next()))
                .with(HttpServletResponse.class, stub(HttpServletResponse.class, (name, any) -> null))
                .get(LogIds.class);
    }

    void read() {
        // Stands for a route with the default level.
    }

    @LogIds.Linearizable
    void confirm() {
        // Stands for a route that is linearizable by default.
    }

    private ContainerRequestContext request(String header, MultivaluedMap<String, String> query) {
        return (ContainerRequestContext) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ContainerRequestContext.class},
                (request, method, arguments) -> switch (method.getName()) {
                    case "getUriInfo" -> stub(UriInfo.class, (name, none) -> query);
                    case "setProperty" -> properties.put(arguments[0], arguments[1]);
                    default -> LogIds.HEADER.equals(arguments[0]) ? header : null;
                });
    }

    private static String id(String name) {
        return name == null ? null : IDS.get(name);
    }

    private static String outcome(Runnable check) {
        Throwable refusal = catchThrowable(check::run);
        return refusal == null
                ? "passes"
                : ProblemMapper.problem(refusal).type().name();
    }
}
