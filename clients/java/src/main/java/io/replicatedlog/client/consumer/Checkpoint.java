package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.internal.http.History;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import java.util.Map;
import java.util.TreeMap;

/**
 * Certifies that a database contains the work of one position, and of all positions before it.
 *
 * @param position as JSON. It is appended after the checkpoint is stored, so the log may never get it
 * @param from the offset from which the log may contain newer positions
 * @param log of these offsets; its id is empty if a release up to 0.11.0 has written the checkpoint
 * @param anchor the newest position in the log at that time. A log that lacks it was restored or replaced
 * @param skipped the entries that a catch-up in the position's generation leaves out; never changed
 * @param redone the entries that the latest catch-ups were to handle again, by the offset of each catch-up; never changed
 */
record Checkpoint(
        String position,
        long from,
        History log,
        EntryMark anchor,
        OffsetRanges skipped,
        Map<Long, OffsetRanges> redone) {

    static Checkpoint parse(String text) {
        JsonObject json = ClientJson.object(text);
        Map<Long, OffsetRanges> redone = new TreeMap<>();
        json.getOrDefault("redone", JsonValue.EMPTY_JSON_OBJECT)
                .asJsonObject()
                .forEach((offset, entries) -> redone.put(Long.valueOf(offset), OffsetRanges.of(entries)));
        String logId = json.getString("logId", "");
        String forks = json.getString("forks", "");
        return new Checkpoint(
                json.getJsonObject("position").toString(),
                ClientJson.number(json, "from"),
                forks.isEmpty() ? History.of(logId) : History.parse(logId, forks),
                new EntryMark(ClientJson.number(json, "anchorOffset"), ClientJson.number(json, "anchorTime")),
                OffsetRanges.of(json.get("skipped")),
                redone);
    }

    StoredPosition stored() {
        return StoredPosition.require(Long.MAX_VALUE, position);
    }

    String toJson() {
        JsonObjectBuilder catchUps = ClientJson.newObject();
        redone.forEach((offset, entries) -> catchUps.add(offset.toString(), entries.toJson()));
        return ClientJson.newObject()
                .add("position", ClientJson.object(position))
                .add("from", from)
                .add("logId", log.logId())
                .add("forks", log.forksText())
                .add("anchorOffset", anchor.offset())
                .add("anchorTime", anchor.timestamp())
                .add("skipped", skipped.toJson())
                .add("redone", catchUps)
                .build()
                .toString();
    }
}
