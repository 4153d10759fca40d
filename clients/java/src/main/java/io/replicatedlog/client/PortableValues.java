package io.replicatedlog.client;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonNumber;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.time.Duration;
import java.util.Base64;
import java.util.Calendar;
import java.util.Date;

/** Converts the values that Jackson and JSON Binding write differently to the form that both read. */
final class PortableValues {
    private PortableValues() {}

    /** Returns the same instance if there is nothing to convert. */
    static JsonValue of(JsonValue value, Class<?> type) {
        if (type == byte[].class && value instanceof JsonString base64) {
            return bytes(base64);
        }
        // Jackson 2 writes seconds with a fraction. A whole number could also mean milliseconds.
        if (type == Duration.class
                && value instanceof JsonNumber seconds
                && seconds.bigDecimalValue().scale() > 0
                && seconds.bigDecimalValue().scale() <= 9) {
            return text("PT" + seconds.bigDecimalValue().toPlainString() + "S");
        }
        if ((Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type))
                && value instanceof JsonString time) {
            int zone = time.getString().indexOf('[');
            return zone < 0 ? value : text(time.getString().substring(0, zone));
        }
        return value;
    }

    private static JsonValue bytes(JsonString base64) {
        try {
            JsonArrayBuilder numbers = ClientJson.newArray();
            for (byte one : Base64.getDecoder().decode(base64.getString())) {
                numbers.add(one);
            }
            return numbers.build();
        } catch (IllegalArgumentException e) {
            return base64; // the mapper reports it
        }
    }

    private static JsonValue text(String text) {
        return ClientJson.newArray().add(text).build().get(0);
    }
}
