package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.reading.JsonText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Parses the JSON encoding of OTLP into the library's messages, guided by their descriptors. Protobuf's own parser of JSON
 * does not serve: it takes the hexadecimal ids of OTLP for Base64, and builds a tree of unlimited size first.
 */
final class OtlpJson {

    private static final Set<String> HEXADECIMAL = Set.of("traceId", "spanId");

    /** The characters of a parsed string, and the parser's buffer. */
    private static final int COPIES = 3;

    /** More than any 64-bit number needs; converting a longer one would take long. */
    private static final int MAX_NUMBER_CHARS = 40;

    private final JsonParser parser;
    private final LongConsumer heap;
    private final Map<Descriptor, Map<String, FieldDescriptor>> fields = new HashMap<>();
    private boolean hasUnknownMember;

    private OtlpJson(JsonParser parser, LongConsumer heap) {
        this.parser = parser;
        this.heap = heap;
    }

    /** Several requests in one body, as in a file of the Collector, count as one. */
    static ExportLogsServiceRequest read(byte[] body, LongConsumer heap) {
        byte[] text = BodyText.utf8(body, null, false, heap);
        heap.accept((long) COPIES * text.length);
        ExportLogsServiceRequest.Builder request = ExportLogsServiceRequest.newBuilder();
        try (JsonParser parser = JsonText.parser(text, 0, text.length)) {
            OtlpJson json = new OtlpJson(parser, heap);
            try {
                while (parser.nextToken() != null) {
                    json.merge(request);
                }
                json.refuseOtherFormat(request);
            } catch (JsonProcessingException e) {
                throw JsonEvents.refusal(e, parser);
            } catch (IllegalArgumentException | ArithmeticException e) {
                JsonLocation at = parser.currentTokenLocation();
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST,
                        "The value at line " + at.getLineNr() + ", column " + at.getColumnNr()
                                + " does not have the type that an ExportLogsServiceRequest has there");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return request.build();
    }

    /** OTLP ignores unknown members, so any JSON object would be a successful request that stores nothing. */
    private void refuseOtherFormat(ExportLogsServiceRequest.Builder request) {
        if (hasUnknownMember
                && request.getResourceLogsList().stream()
                        .flatMap(resource -> resource.getScopeLogsList().stream())
                        .allMatch(scope -> scope.getLogRecordsCount() == 0)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "The body has unknown members and no log record of OTLP; send other JSON to the path without /v1/logs");
        }
    }

    private Message.Builder merge(Message.Builder message) throws IOException {
        require(parser.isExpectedStartObjectToken());
        heap.accept(OtlpEncoding.MESSAGE_BYTES);
        Map<String, FieldDescriptor> known = fields.computeIfAbsent(message.getDescriptorForType(), OtlpJson::byName);
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            FieldDescriptor field = known.get(name);
            hasUnknownMember |= field == null;
            if (parser.nextToken() == JsonToken.VALUE_NULL || field == null) {
                parser.skipChildren();
            } else if (field.isRepeated()) {
                require(parser.isExpectedStartArrayToken());
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    message.addRepeatedField(field, value(message, field));
                }
            } else {
                message.setField(field, value(message, field));
            }
        }
        return message;
    }

    /** Also has names such as {@code log_records}, which OTLP does not allow: ignoring them would drop the records. */
    private static Map<String, FieldDescriptor> byName(Descriptor type) {
        Map<String, FieldDescriptor> named = new HashMap<>();
        for (FieldDescriptor field : type.getFields()) {
            named.put(field.getName(), field);
            named.put(field.getJsonName(), field);
        }
        return named;
    }

    private Object value(Message.Builder parent, FieldDescriptor field) throws IOException {
        return switch (field.getJavaType()) {
            case MESSAGE -> merge(parent.newBuilderForField(field)).build();
            case STRING -> string();
            case BYTE_STRING ->
                ByteString.copyFrom(
                        HEXADECIMAL.contains(field.getJsonName())
                                ? HexFormat.of().parseHex(string())
                                : Base64.getDecoder()
                                        .decode(string().replace('-', '+').replace('_', '/')));
            case BOOLEAN -> {
                require(parser.currentToken().isBoolean());
                yield parser.getBooleanValue();
            }
            case INT -> Integer.valueOf((int) integer(Integer.SIZE));
            case LONG -> Long.valueOf(integer(Long.SIZE));
            case FLOAT -> Float.valueOf(scalar());
            case DOUBLE -> Double.valueOf(scalar());
            case ENUM -> constant(field.getEnumType());
        };
    }

    private EnumValueDescriptor constant(EnumDescriptor type) throws IOException {
        EnumValueDescriptor named = type.findValueByName(scalar());
        return named == null ? type.findValueByNumberCreatingIfUnknown((int) integer(Integer.SIZE)) : named;
    }

    /** A signed or unsigned number with at most these bits, also in a string or with an exponent. */
    private long integer(int bits) throws IOException {
        require(scalar().length() <= MAX_NUMBER_CHARS);
        BigDecimal number = new BigDecimal(scalar());
        require(Math.abs((long) number.scale()) <= MAX_NUMBER_CHARS);
        BigInteger whole = number.toBigIntegerExact();
        require(whole.bitLength() <= bits);
        return whole.longValue();
    }

    private String string() throws IOException {
        require(parser.currentToken() == JsonToken.VALUE_STRING);
        heap.accept(OtlpEncoding.STRING_BYTES);
        return parser.getText();
    }

    private String scalar() throws IOException {
        require(parser.currentToken().isScalarValue());
        return parser.getText();
    }

    private static void require(boolean hasType) {
        if (!hasType) {
            throw new IllegalArgumentException("A value has the wrong type");
        }
    }
}
