package shop.orders;

import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;

/**
 * An entry of an order's stream.
 *
 * @param type placed, billed or shipped
 */
public record Event(String type, String order, long cents) {

    private static final Jsonb JSON = JsonbBuilder.create();

    static Event parse(String json) {
        return JSON.fromJson(json, Event.class);
    }

    String toJson() {
        return JSON.toJson(this);
    }
}
