package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.Optional;

/**
 * The field {@code catchUp} of a position that goes back for entries which a database lacks.
 *
 * @param skipped the entries that the writer's database leaves out in this generation; never changed
 * @param until the offset that the consumer had reached before; -1 if the writer is of release 0.8.0
 * @param database the name of the writer's database
 * @param isReply true if an owner cancels the catch-up of another database with this one
 */
record CatchUp(long generation, OffsetRanges skipped, long until, String database, boolean isReply) {

    static final String FIELD = "catchUp";

    /** An operator's rewind copies the field too, but has another generation. */
    static Optional<CatchUp> in(JsonObject position, long generation) {
        return position.get(FIELD) instanceof JsonObject json
                        && json.get("generation") instanceof JsonNumber own
                        && own.longValue() == generation
                ? Optional.of(new CatchUp(
                        generation,
                        OffsetRanges.of(json.get("skipped")),
                        json.get("until") instanceof JsonNumber until ? until.longValue() : -1,
                        json.getString("database", ""),
                        json.getBoolean("reply", false)))
                : Optional.empty();
    }

    String toJson() {
        return ClientJson.newObject()
                .add("generation", generation)
                .add("skipped", skipped.toJson())
                .add("until", until)
                .add("database", database)
                .add("reply", isReply)
                .build()
                .toString();
    }
}
