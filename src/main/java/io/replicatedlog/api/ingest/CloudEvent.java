package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A CloudEvent in the binary mode of HTTP: its attributes are headers, and its data is the body. */
record CloudEvent(Map<String, String> attributes) {

    private static final String PREFIX = "ce-";
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"", Pattern.DOTALL);
    private static final Pattern QUOTED_PAIR = Pattern.compile("\\\\(.)", Pattern.DOTALL);

    /**
     * @return empty if the headers are not those of a CloudEvent
     * @throws BadRequestProblem if an attribute is missing or invalid
     */
    static Optional<CloudEvent> of(Map<String, List<String>> headers) {
        if (headers.keySet().stream().noneMatch((PREFIX + "specversion")::equalsIgnoreCase)) {
            return Optional.empty();
        }
        Map<String, String> attributes = new TreeMap<>();
        headers.forEach((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (name.startsWith(PREFIX)) {
                attributes.putIfAbsent(
                        name.substring(PREFIX.length()),
                        values.stream().map(value -> decode(name, value)).collect(Collectors.joining(",")));
            } else if ("content-type".equals(name)) {
                attributes.put("datacontenttype", values.get(0));
            }
        });
        if (Stream.of("id", "source", "type", "specversion")
                        .anyMatch(name -> attributes.getOrDefault(name, "").isEmpty())
                || attributes.containsKey("data")
                || attributes.containsKey("data_base64")) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "A CloudEvent needs values in the headers ce-id, ce-source, ce-type and ce-specversion, and its"
                            + " data in the body");
        }
        return Optional.of(new CloudEvent(attributes));
    }

    /**
     * HTTP binding, 3.1.3.2: unescapes a quoted string, then decodes percent signs once. The JavaScript SDK encodes nothing,
     * and sends Latin-1, so only the bytes behind percent signs must be UTF-8.
     */
    private static String decode(String name, String value) {
        String unquoted = QUOTED.matcher(value).matches()
                ? QUOTED_PAIR.matcher(value.substring(1, value.length() - 1)).replaceAll("$1")
                : value;
        String bytes = ESCAPE.matcher(new String(BodyText.ofHeader(unquoted).getBytes(UTF_8), ISO_8859_1))
                .replaceAll(escape -> "\\" + (char) HexFormat.fromHexDigits(escape.group(1)));
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "The header " + name + " is not percent-encoded UTF-8; send a percent sign as %25");
        }
    }

    /** The event in the structured mode, without data. */
    EntryWriter.Value structured() {
        return structured(entry -> {});
    }

    /** @param member {@code data} or {@code data_base64} */
    EntryWriter.Value structured(String member, EntryWriter.Value data) {
        return structured(entry -> {
            entry.json().writeFieldName(member);
            data.writeTo(entry);
        });
    }

    private EntryWriter.Value structured(EntryWriter.Value moreMembers) {
        return entry -> {
            entry.json().writeStartObject();
            for (Map.Entry<String, String> attribute : attributes.entrySet()) {
                entry.json().writeStringField(attribute.getKey(), attribute.getValue());
            }
            moreMembers.writeTo(entry);
            entry.json().writeEndObject();
        };
    }
}
