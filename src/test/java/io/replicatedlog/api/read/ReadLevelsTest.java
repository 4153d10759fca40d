package io.replicatedlog.api.read;

import static io.replicatedlog.api.SampleBeans.stub;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.SampleBeans;
import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.api.append.SampleServer;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.storage.Storage;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import jakarta.ws.rs.core.UriInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A level means the same for every endpoint, order and format. A read is a method or a format, a path, and parameters, separated by spaces. */
@Tag("slow")
class ReadLevelsTest {

    private final SampleCluster cluster = new SampleCluster(Map.of());

    private MediaType accepted;
    private CompletableFuture<Response> response;

    /** As the platform's request, whose connection is closed. */
    public interface LibertyRequest extends HttpServletRequest {
        Object getIRequest();
    }

    static Stream<String> reads() {
        Stream<String> selections = Stream.of(
                "entries",
                "entries prefix=s",
                "entries contains=e",
                "entries erased=show",
                "stream",
                "stream contains=e");
        Stream<String> forms = selections.flatMap(selection -> Stream.of(
                        "GET %s",
                        "GET %s as=json",
                        "GET %s as=csv",
                        "GET %s order=oldest",
                        "GET %s order=newest",
                        "GET %s order=newest as=json",
                        "GET %s waitMs=10",
                        "GET %s since=1970-01-01T00:00:00Z",
                        "LINES %s")
                .map(form -> form.formatted(selection)));
        return Stream.concat(
                forms,
                Stream.of(
                        "HEAD entries",
                        "HEAD entries prefix=s",
                        "HEAD stream",
                        "GET stream from=last",
                        "GET stream erasures=show",
                        "GET messages",
                        "GET messages from=0",
                        "HEAD messages",
                        "GET backup"));
    }

    @ParameterizedTest
    @MethodSource("reads")
    void shouldBeLinearizableOnlyWithAMajority(String read) throws IOException {
        cluster.append("s", "first entry");
        cluster.time.advance(100);
        for (SampleServer server : List.of(cluster.secondary, cluster.primary)) {
            assertThat(send(server, read + " level=linearizable").getStatus()).isEqualTo(200);

            cluster.cutOff(server);

            assertThat(send(server, read + " level=linearizable").getStatus()).isEqualTo(503);
            assertThat(send(server, read + " level=committed").getStatus()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVENTS entries", "EVENTS entries prefix=s", "EVENTS stream"})
    void shouldRejectLinearizableEvents(String read) throws IOException {
        assertThat(send(cluster.primary, read + " level=linearizable").getStatus())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({
        "GET entries, false",
        "GET entries order=newest, false",
        "GET entries as=csv, false",
        "LINES entries, false",
        "GET entries level=local, true",
        "GET messages, true",
        "GET messages level=local, true",
        "GET messages level=committed, false"
    })
    void shouldShowAnUncommittedEntryOnlyAtTheLocalLevel(String read, boolean isShown) throws IOException {
        appendOneCommittedAndOneUncommitted();
        ByteArrayOutputStream body = new ByteArrayOutputStream();

        ((StreamingOutput) send(cluster.primary, read).getEntity()).write(body);

        assertThat(body.toString(UTF_8)).contains("first entry");
        assertThat(body.toString(UTF_8).contains("second entry")).isEqualTo(isShown);
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD entries, 1",
        "HEAD entries level=local, 2",
        "EVENTS entries, 1",
        "EVENTS entries level=local, 2",
        "HEAD messages, 2",
        "HEAD messages level=committed, 1"
    })
    void shouldEndWhereTheLevelEnds(String read, long end) throws IOException {
        appendOneCommittedAndOneUncommitted();

        assertThat(send(cluster.primary, read).getHeaders().getFirst("Log-End")).isEqualTo(end);
    }

    private void appendOneCommittedAndOneUncommitted() {
        cluster.append("s", "first entry");
        cluster.time.advance(100);
        cluster.losesEntries = true;
        cluster.append("s", "second entry");
        cluster.time.advance(100);
    }

    private Response send(SampleServer server, String read) throws IOException {
        String[] words = read.split(" ");
        MultivaluedMap<String, String> query = new MultivaluedHashMap<>();
        Stream.of(words).skip(2).map(word -> word.split("=")).forEach(pair -> query.add(pair[0], pair[1]));
        accepted = MediaType.valueOf("LINES".equals(words[0]) ? JsonBody.ND_JSON : MediaType.APPLICATION_JSON);
        response = new CompletableFuture<>();
        try {
            route(
                    beansOf(server),
                    words[0].replace("LINES", "GET") + " " + words[1],
                    query,
                    stub(AsyncResponse.class, (method, given) -> response.complete((Response) given)));
        } catch (BadRequestProblem e) {
            return ProblemMapper.answer(e);
        }
        return cluster.await(response);
    }

    private static void route(
            SampleBeans beans, String endpoint, MultivaluedMap<String, String> query, AsyncResponse suspended)
            throws IOException {
        HttpServletRequest http = stub(LibertyRequest.class, (method, name) -> ofRequest(method));
        UriInfo uri = stub(UriInfo.class, (method, none) -> query);
        String prefix = query.getFirst("prefix");
        String from = query.getFirst("from");
        String level = query.getFirst("level");
        EntriesResource entries = beans.get(EntriesResource.class);
        StreamsResource streams = beans.get(StreamsResource.class);
        MessagesResource messages = beans.get(MessagesResource.class);
        switch (endpoint) {
            case "GET entries" -> entries.entries(http, prefix, uri, beans.get(HttpHeaders.class), suspended);
            case "HEAD entries" -> entries.end(http, prefix, uri, suspended);
            case "EVENTS entries" -> entries.events(http, prefix, null, null, uri, suspended);
            case "GET stream" -> streams.read(http, "s", uri, suspended);
            case "HEAD stream" -> streams.end(http, "s", uri, suspended);
            case "EVENTS stream" -> streams.follow(http, "s", null, null, uri, suspended);
            case "GET messages" -> messages.messages(http, from, null, level, uri, suspended);
            case "HEAD messages" -> messages.end(http, from, level, uri, suspended);
            case "GET backup" -> beans.get(BackupResource.class).backup(http, from, level, suspended);
            default -> throw new IllegalArgumentException(endpoint);
        }
    }

    private SampleBeans beansOf(SampleServer server) {
        return server.beans
                .with(Storage.class, server.node.storage())
                .with(Log.class, server.node.storage().log())
                .with(ShownRecords.class, server.node.shown())
                .with(WaitingReaders.class, server.node.readers())
                .with(HttpHeaders.class, stub(HttpHeaders.class, (method, none) -> List.of(accepted)))
                .with(EventStreams.class, new EventStreams() {
                    @Override
                    void open(
                            HttpServletRequest any,
                            EntrySource source,
                            Optional<EventId> resumed,
                            ReadParameters given) {
                        response.complete(ReadFormat.ending(Response.ok(), source.end()));
                    }
                })
                .with(ClientAccess.class, new ClientAccess() {
                    @Override
                    public Permit permit(HttpServletRequest any) {
                        return Permit.OPEN;
                    }
                });
    }

    private static Object ofRequest(String method) {
        return switch (method) {
            case "getRemotePort" -> 1;
            case "getRemoteAddr" -> "127.0.0.1";
            case "getProtocol" -> "HTTP/1.1";
            case "getHeaders" -> Collections.emptyEnumeration();
            case "getAsyncContext" ->
                stub(AsyncContext.class, (any, none) -> stub(LibertyRequest.class, (inner, name) -> ofRequest(inner)));
            default -> null;
        };
    }
}
