package io.replicatedlog.api.ingest;

import io.replicatedlog.api.append.AppendCondition;
import io.replicatedlog.api.append.AppendJson;
import io.replicatedlog.api.append.AppendRequest;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.json.Json;
import jakarta.json.JsonString;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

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
