package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import jakarta.json.Json;
import jakarta.json.JsonObjectBuilder;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A CloudEvent in the binary mode of HTTP: its attributes are headers, and its data is the body. */
record CloudEvent(Map<String, String> attributes) {

    private static final String PREFIX = "ce-";
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

    /** Empty if the headers are not those of a CloudEvent. */
    static Optional<CloudEvent> of(Map<String, List<String>> headers) {
        Map<String, String> attributes = new TreeMap<>();
        headers.forEach((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (name.startsWith(PREFIX)) {
                attributes.put(name.substring(PREFIX.length()), decode(String.join(",", values)));
            } else if ("content-type".equals(name)) {
                attributes.put("datacontenttype", values.get(0));
            }
        });
        if (!attributes.containsKey("specversion")) {
            return Optional.empty();
        }
        if (!attributes.keySet().containsAll(List.of("id", "source", "type"))
                || attributes.containsKey("data")
                || attributes.containsKey("data_base64")) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "A CloudEvent needs the headers ce-id, ce-source and ce-type, and its data in the body");
        }
        return Optional.of(new CloudEvent(attributes));
    }

    /** The server reads a header as Latin-1; its bytes and percent signs encode UTF-8. */
    private static String decode(String value) {
        String bytes =
                ESCAPE.matcher(value).replaceAll(escape -> "\\" + (char) HexFormat.fromHexDigits(escape.group(1)));
        return new String(BodyText.utf8(bytes.getBytes(ISO_8859_1), null, any -> {}), UTF_8);
    }

    /**
     * The event in the structured mode.
     *
     * @param member {@code data} or {@code data_base64}
     * @param json its value; empty for an event without data
     */
    byte[] structured(String member, byte[] json) {
        JsonObjectBuilder object = Json.createObjectBuilder();
        attributes.forEach(object::add);
        byte[] head = object.build().toString().getBytes(UTF_8);
        if (json.length == 0) {
            return head;
        }
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        event.write(head, 0, head.length - 1);
        event.writeBytes((",\"" + member + "\":").getBytes(UTF_8));
        event.writeBytes(json);
        event.write('}');
        return event.toByteArray();
    }
}
