package shop.billing;

import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;

/**
 * An entry of an order's stream. Billing shares this JSON with Orders, but no code.
 *
 * @param type placed, billed or shipped
 */
public record Event(String type, String order, long cents) {

    private static final Jsonb JSON = JsonbBuilder.create();

    String toJson() {
        return JSON.toJson(this);
    }
}
