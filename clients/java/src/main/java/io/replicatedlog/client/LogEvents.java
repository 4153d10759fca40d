package io.replicatedlog.client;

import io.replicatedlog.client.internal.events.EventParser;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.json.ClientJson;
import java.util.List;

/**
 * The events of a subscription that starts at an offset or after a {@link Position}.
 *
 * @param path where the nodes send the entries
 * @param delivered the entries that the subscriber already has
 */
record LogEvents(String path, Delivered delivered, Level level) implements Subscribed<LogEvent> {

    @Override
    public NodeRequest startConnection() {
        String query = "?from=" + delivered.startConnection() + "&level=" + level.parameter();
        return NodeRequest.read(path + query);
    }

    @Override
    public boolean asksStart() {
        return delivered.asksStart();
    }

    @Override
    public List<LogEvent> receive(EventParser.Event event) {
        return switch (event.name()) {
            case "entry" -> delivered.receiveEntry(ReplyJson.entry(event.data()));
            case "cut" -> delivered.receiveCut(ClientJson.number(event.data(), "end"));
            case "trimmed" -> delivered.receiveTrimmed(ClientJson.number(event.data(), "start"));
            case "erased" -> {
                delivered.receiveErased();
                yield List.of();
            }
            case EventParser.ID -> {
                delivered.receiveExamined(Long.parseLong(event.data()));
                yield List.of();
            }
            default -> List.of(); // an event of a later version
        };
    }

    @Override
    public boolean mustReconnect() {
        return delivered.mustReconnect();
    }

    @Override
    public int characters(LogEvent event) {
        return event instanceof LogEvent.Entry entry ? entry.message().length() : 0;
    }
}
