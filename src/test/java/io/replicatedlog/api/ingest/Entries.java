package io.replicatedlog.api.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.append.AppendCondition;
import io.replicatedlog.api.append.AppendJson;
import io.replicatedlog.api.append.AppendRequest;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** The entries of the appends that a body becomes. */
final class Entries {

    static final int FRAME_BYTES = "{\"messages\":[]}".length();

    private Entries() {}

    static List<byte[]> asForwarded(List<EventParts.Part> parts) {
        return parts.stream()
                .map(part -> AppendJson.body(new AppendRequest(
                        part.messages(),
                        AppendStreams.NONE,
                        true,
                        Optional.empty(),
                        OptionalInt.empty(),
                        AppendCondition.ofKey(""))))
                .toList();
    }

    static NodeConfig.Bounds bounds(Map<String, String> settings) {
        return new NodeConfigReader(name -> Optional.ofNullable(settings.get(name)), 1 << 30, type -> false)
                .read()
                .bounds();
    }

    /** The text of the one event that these entries are the pieces of. */
    static String joined(List<String> entries) {
        List<JsonObject> pieces = entries.stream()
                .map(entry -> Json.createReader(new StringReader(entry)).readObject())
                .toList();
        for (int i = 0; i < pieces.size(); i++) {
            assertThat(pieces.get(i).getString("pieceOf"))
                    .isEqualTo(pieces.getFirst().getString("pieceOf"));
            assertThat(pieces.get(i).getInt("piece")).isEqualTo(i + 1);
            assertThat(pieces.get(i).getInt("pieces")).isEqualTo(pieces.size());
        }
        return pieces.stream().map(piece -> piece.getString("text")).collect(Collectors.joining());
    }

    static List<String> of(List<byte[]> appends) {
        return appends.stream()
                .flatMap(json -> Json.createReader(new ByteArrayInputStream(json))
                        .readObject()
                        .getJsonArray("messages")
                        .getValuesAs(JsonString::getString)
                        .stream())
                .toList();
    }
}
