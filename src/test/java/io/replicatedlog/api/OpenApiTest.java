package io.replicatedlog.api;

import static io.replicatedlog.http.Requests.MAX_MESSAGE_BYTES;
import static io.replicatedlog.http.Requests.utf8;
import static java.util.Map.entry;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.Operations.Operation;
import io.replicatedlog.api.admin.ClusterDocuments;
import io.replicatedlog.api.admin.EraseResource;
import io.replicatedlog.api.admin.MemberNodes;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.api.ingest.IngestRefusals;
import io.replicatedlog.api.ingest.IngestResource;
import io.replicatedlog.api.peer.ReplicateRequest;
import io.replicatedlog.api.read.EntriesResource;
import io.replicatedlog.api.read.StreamsResource;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.Problem.Appended;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.NodeTimes;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.system.fixture.ApiDescription;
import jakarta.json.Json;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.StringReader;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares {@code META-INF/openapi.yaml} with the resources. */
@Tag("slow")
class OpenApiTest {

    private static final JsonObject API = ApiDescription.DOCUMENT;

    /** The problems that no operation describes: those of a path, of the platform, of binary formats, and of lines. */
    private static final Set<ProblemType> OF_NO_OPERATION =
            EnumSet.of(ProblemType.METHOD_NOT_ALLOWED, ProblemType.OTHER, ProblemType.MISMATCH, ProblemType.SKIPPED);

    private static final Map<String, Class<? extends Record>> DOCUMENTS = Map.ofEntries(
            entry("AppendAnswer", AppendAnswer.class),
            entry("Entry", EntriesResource.EntryDocument.class),
            entry("Primary", ClusterDocuments.PrimaryDocument.class),
            entry("Secondary", ClusterDocuments.SecondaryDocument.class),
            entry("LeadershipChange", ClusterDocuments.ChangeDocument.class),
            entry("MemberChange", ClusterDocuments.MemberChangeDocument.class),
            entry("NodeState", MemberNodes.NodeDocument.class),
            entry("SecondaryOfPrimary", ClusterDocuments.SecondaryOfPrimary.class),
            entry("SlowNode", ClusterDocuments.SlowNodeDocument.class),
            entry("Streams", StreamsResource.ListDocument.class),
            entry("Quorum", ClusterDocuments.QuorumDocument.class),
            entry("Caller", ClusterDocuments.CallerDocument.class),
            entry("Storage", ClusterDocuments.StorageDocument.class));

    private static final Optional<Members> MEMBERS =
            Optional.of(Members.of(List.of(URI.create("http://primary:8080"))));

    private static final List<Operation> OPERATIONS = Operations.described();

    private static List<Operation> operations() {
        return OPERATIONS;
    }

    @Test
    void shouldDescribeEveryOperationAndNoOther() {
        Set<String> described = API.getJsonObject("paths").entrySet().stream()
                .flatMap(path -> path.getValue().asJsonObject().keySet().stream()
                        .map(method -> method.toUpperCase(Locale.ROOT) + " " + path.getKey()))
                .collect(toSet());

        assertThat(described)
                .containsExactlyInAnyOrderElementsOf(
                        OPERATIONS.stream().map(Operation::name).toList());
    }

    @Test
    void shouldGiveEachOperationOfClientsItsOwnId() {
        assertThat(ApiDescription.operations().map(one -> one.description().getString("operationId")))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldHaveASummaryAndTagsOfEachOperation(Operation operation) {
        JsonObject described = described(operation);
        List<String> tags = strings(
                API.getJsonArray("tags").getValuesAs(tag -> tag.asJsonObject().get("name")));

        assertThat(described.getString("summary")).isNotBlank();
        assertThat(tags).containsAll(strings(described.getJsonArray("tags")));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldDescribeEveryParameterAndNoOther(Operation operation) {
        JsonArray parameters = described(operation).containsKey("parameters")
                ? described(operation).getJsonArray("parameters")
                : JsonValue.EMPTY_JSON_ARRAY;
        List<JsonObject> described = parameters.getValuesAs(ApiDescription::resolved);

        assertThat(described)
                .extracting(parameter -> parameter.getString("in") + " " + parameter.getString("name"))
                .containsExactlyInAnyOrderElementsOf(operation.parameters().stream()
                        .filter(parameter -> !"query headers".equals(parameter)) // openapi.yaml says why
                        .toList());
        assertThat(described).allSatisfy(parameter -> assertThat(parameter).containsKeys("description", "schema"));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldDescribeEveryMediaTypeOfTheBodyAndNoOther(Operation operation) {
        JsonObject body = described(operation).getJsonObject("requestBody");

        assertThat(body == null ? Set.of() : body.getJsonObject("content").keySet())
                .isEqualTo(operation.consumes());
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldListEveryStatusOfAProblemAndNoOther(Operation operation) {
        JsonObject responses = described(operation).getJsonObject("responses");
        Set<Integer> problems = responses.entrySet().stream()
                .filter(response -> response.getValue()
                        .asJsonObject()
                        .getString("$ref", "")
                        .matches("#/components/responses/(problem|otlpFailure)"))
                .map(response -> Integer.valueOf(response.getKey()))
                .collect(toCollection(TreeSet::new));

        assertThat(problems)
                .isEqualTo(operation.problems().stream()
                        .map(ProblemType::status)
                        .flatMap(status -> sent(operation, status))
                        .collect(toCollection(TreeSet::new)));
        assertThat(responses).containsKey("200");
    }

    private static Stream<Integer> sent(Operation operation, int status) {
        if (operation.resource() != IngestResource.class || !operation.method().equals("POST")) {
            return Stream.of(status);
        }
        return operation.path().endsWith("/v1/logs")
                ? Stream.of(IngestRefusals.forOtlp(status))
                : Stream.of(IngestRefusals.forSenders(status, false), IngestRefusals.forSenders(status, true));
    }

    @Test
    void shouldListEveryTypeOfProblem() {
        JsonObject problem = schema("Problem").getJsonObject("properties");
        Set<ProblemType> answered =
                OPERATIONS.stream().flatMap(one -> one.problems().stream()).collect(toSet());
        answered.addAll(OF_NO_OPERATION);

        assertThat(answered).containsExactlyInAnyOrder(ProblemType.values());
        assertThat(strings(problem.getJsonObject("type").getJsonArray("examples")))
                .isEqualTo(Stream.of(ProblemType.values()).map(ProblemType::uri).toList());
        assertThat(strings(problem.getJsonObject("appended").getJsonArray("enum")))
                .isEqualTo(lowerCase(Appended.values()));
    }

    @Test
    void shouldShowProblemsWithTheirStatusAndTitle() {
        Map<String, ProblemType> types = Stream.of(ProblemType.values()).collect(toMap(ProblemType::uri, type -> type));

        assertThat(examples("/components/responses/problem/content/application~1problem+json"))
                .isNotEmpty()
                .allSatisfy(example -> {
                    JsonObject document = example.asJsonObject();
                    ProblemType type = types.get(document.getString("type"));
                    assertThat(document.getInt("status")).isEqualTo(type.status());
                    assertThat(document.getString("title")).isEqualTo(type.title());
                });
    }

    /** One schema has both answers, so that generated clients keep their type. */
    @Test
    void shouldDescribeAnErasureAndItsDryRun() {
        assertThat(schema("Erasure").getJsonObject("properties").keySet())
                .containsExactlyElementsOf(
                        Stream.of(EraseResource.PreviewDocument.class, EraseResource.ErasureDocument.class)
                                .flatMap(document -> Stream.of(document.getRecordComponents()))
                                .map(RecordComponent::getName)
                                .toList());
    }

    @Test
    void shouldDescribeEveryMemberOfADocument() {
        DOCUMENTS.forEach((name, document) -> {
            RecordComponent[] members = document.getRecordComponents();
            List<String> always = Stream.of(members)
                    .filter(member -> member.getType().isPrimitive())
                    .map(RecordComponent::getName)
                    .toList();

            assertThat(schema(name).getJsonObject("properties").keySet())
                    .as(name)
                    .filteredOn(member -> !"data".equals(member)) // only where several entries are read
                    .containsExactlyElementsOf(
                            Stream.of(members).map(RecordComponent::getName).toList());
            assertThat(strings(schema(name).getJsonArray("required"))).as(name).containsAll(always);
        });
    }

    @Test
    void shouldDescribeTheMessagesBetweenNodes() {
        UUID id = new UUID(1, 2);
        Epoch currentEpoch = new Epoch(id, 3);
        URI url = URI.create("http://primary:8080");
        LogPosition position = new LogPosition(
                id,
                3,
                Optional.of(currentEpoch),
                3,
                4,
                3,
                4,
                true,
                Optional.of(new Holdings(currentEpoch, 3, Map.of(id, 4L))));
        VoteRequest request = new VoteRequest(new Vote(3, id), url, Optional.of(id), MEMBERS);
        PreVoteRequest preVote = new PreVoteRequest(id, url, Optional.of(id), 3, 4, MEMBERS, position.known());

        assertDescribes(
                "Position",
                WireJson.write(position),
                WireJson.write(new LogPosition(id, 3, Optional.empty(), 3, 4, 3, 4, true, Optional.empty())));
        assertDescribes(
                "PromiseRequest",
                WireJson.write(request),
                WireJson.write(new VoteRequest(request.vote(), url, Optional.empty(), Optional.empty())));
        assertDescribes(
                "Question",
                WireJson.write(preVote),
                WireJson.write(new PreVoteRequest(id, url, Optional.empty(), 3, 4, Optional.empty())));
        assertDescribes(
                "Epoch",
                WireJson.write(new Handover(currentEpoch, true)),
                WireJson.write(new Handover(currentEpoch, false)));
        ReadIndex index = new ReadIndex(currentEpoch, 4);
        assertDescribes("ReadIndex", WireJson.write(index), WireJson.write(index));
        assertDescribes(
                "Acknowledgement",
                parse(WireJson.write(
                        new Acknowledgement(id, 4, 5, MEMBERS.map(Members::version), new NodeTimes(6, 7)))),
                parse(WireJson.write(new Acknowledgement(id, 4, 0))));
    }

    /** @param smallest has only the members that are always present */
    private static void assertDescribes(String schema, JsonObject largest, JsonObject smallest) {
        assertThat(schema(schema).getJsonObject("properties").keySet())
                .as(schema)
                .isEqualTo(largest.keySet());
        assertThat(strings(schema(schema).getJsonArray("required")))
                .as(schema)
                .containsExactlyInAnyOrderElementsOf(smallest.keySet());
    }

    private static JsonObject parse(String json) {
        try (JsonReader reader = Json.createReader(new StringReader(json))) {
            return reader.readObject();
        }
    }

    @Test
    void shouldListEveryRoleOfAPrimaryAndASecondary() {
        List<String> described = new ArrayList<>(roles("Primary"));
        described.addAll(roles("Secondary"));

        assertThat(described)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Leadership.Role.values()).map(Enum::name).toList());
        assertThat(roles("Primary")).containsExactly(Leadership.Role.PRIMARY.name());
    }

    private static List<String> roles(String schema) {
        return strings(
                schema(schema).getJsonObject("properties").getJsonObject("role").getJsonArray("enum"));
    }

    @Test
    void shouldListEveryReadLevel() {
        List<String> levels = strings(schema("level").getJsonArray("enum"));

        assertThat(levels)
                .containsAll(lowerCase(ReadLevel.values()))
                .allSatisfy(level -> assertThat(Query.level(level)).isNotNull());
        assertThat(levels).filteredOn(Query::isLinearizable).hasSize(1);
        assertThat(levels).hasSize(ReadLevel.values().length + 1);
    }

    @Test
    void shouldShowBodiesOfNodesThatAreAccepted() {
        String replicate = "/paths/~1api~1v1~1internal~1replicate/post/requestBody/content/";

        assertThat(examples(replicate + "application~1json"))
                .isNotEmpty()
                .allSatisfy(body -> assertThat(ReplicateRequest.parse(utf8(body.toString()), MAX_MESSAGE_BYTES)
                                .sent())
                        .isNotEmpty());
    }

    @Test
    void shouldContainEveryReferencedSchema() {
        List<String> references = new ArrayList<>();
        collectReferences(API, references);

        assertThat(references)
                .isNotEmpty()
                .allSatisfy(reference -> assertThat(
                                Json.createPointer(reference.substring(1)).containsValue(API))
                        .as(reference)
                        .isTrue());
    }

    private static void collectReferences(JsonValue value, List<String> references) {
        if (value instanceof JsonObject object) {
            object.forEach((name, member) -> {
                if (name.equals("$ref")) {
                    references.add(((JsonString) member).getString());
                }
                collectReferences(member, references);
            });
        } else if (value instanceof JsonArray array) {
            array.forEach(element -> collectReferences(element, references));
        }
    }

    private static JsonObject described(Operation operation) {
        return API.getJsonObject("paths")
                .getJsonObject(operation.path())
                .getJsonObject(operation.method().toLowerCase(Locale.ROOT));
    }

    private static JsonObject schema(String name) {
        return API.getJsonObject("components").getJsonObject("schemas").getJsonObject(name);
    }

    private static List<JsonValue> examples(String pointer) {
        return Json.createPointer(pointer + "/examples").getValue(API).asJsonObject().values().stream()
                .map(example -> example.asJsonObject().get("value"))
                .toList();
    }

    private static List<String> strings(List<? extends JsonValue> values) {
        return values.stream().map(value -> ((JsonString) value).getString()).toList();
    }

    private static List<String> lowerCase(Enum<?>... values) {
        return Stream.of(values)
                .map(value -> value.name().toLowerCase(Locale.ROOT))
                .toList();
    }
}
