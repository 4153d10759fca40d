package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.Delivery;
import jakarta.json.JsonStructure;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides which entries are the same event: those of one stream with the same id. An entry without an id is an event of its own.
 *
 * @param idFields the first one that an event has is its id
 */
record EventIdentity(List<String> idFields) {

    static final EventIdentity DEFAULT = new EventIdentity(List.of(EventFields.ID));

    InboxTable.Row rowOf(Delivery entry) {
        Optional<UUID> key = entry.erasure() ? Optional.empty() : keyOf(entry.stream(), entry.message());
        // An erasure that is repeated after a restore of the log is a new one, and raises no doubt.
        return new InboxTable.Row(
                key.orElseGet(() -> EventKeys.ofEntry(entry.offset(), entry.timestamp())),
                new EntryMark(entry.offset(), entry.timestamp()),
                key.isEmpty() && !entry.erasure());
    }

    /** @return empty for an event without an id */
    Optional<UUID> keyOf(String stream, String message) {
        return idFields.stream()
                .flatMap(field -> EventFields.valueIn(message, field).stream())
                .findFirst()
                .map(id -> EventKeys.ofId(stream, id));
    }

    /** Returns the keys under which an earlier entry may have recorded this event, in the order in which the inbox tries them. */
    List<UUID> keysOf(String stream, String message) {
        Optional<UUID> beforeIdField = equals(DEFAULT)
                ? Optional.empty()
                : EventFields.valueIn(message, EventFields.ID)
                        .filter(EventKeys::isOfOutbox)
                        .map(id -> EventKeys.ofId(stream, id));
        return Stream.of(
                        formerKeysOf(stream, message).stream(), beforeIdField.stream(), keyOf(stream, message).stream())
                .flatMap(keys -> keys)
                .toList();
    }

    /** Returns whether an id field has an object or an array, as a mapper writes for a wrapper type. */
    boolean hasUnusableId(String message) {
        return idFields.stream()
                .filter(message::contains)
                .anyMatch(field -> EventFields.parse(message)
                        .filter(json -> json.get(field) instanceof JsonStructure)
                        .isPresent());
    }

    /** Returns the keys that the event had if its producer wrote it before renaming its type. */
    List<UUID> formerKeysOf(String stream, String message) {
        return EventFields.formerIdsIn(message).stream()
                .map(id -> EventKeys.ofId(stream, id))
                .toList();
    }
}
