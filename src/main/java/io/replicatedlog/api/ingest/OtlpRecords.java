package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Writes each log record of OTLP as plain JSON, with its resource and its scope. Fields without a value are left out. */
final class OtlpRecords {

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final JsonGenerator json;

    private OtlpRecords(JsonGenerator json) {
        this.json = json;
    }

    static void split(ExportLogsServiceRequest request, Events events) {
        for (ResourceLogs resource : request.getResourceLogsList()) {
            for (ScopeLogs scope : resource.getScopeLogsList()) {
                for (LogRecord record : scope.getLogRecordsList()) {
                    events.offer(entry -> new OtlpRecords(entry.json()).write(resource, scope, record));
                }
            }
        }
    }

    private void write(ResourceLogs resource, ScopeLogs scope, LogRecord record) throws IOException {
        json.writeStartObject();
        time("time", record.getTimeUnixNano());
        time("observedTime", record.getObservedTimeUnixNano());
        number("severityNumber", record.getSeverityNumberValue());
        text("severityText", record.getSeverityText());
        text("eventName", record.getEventName());
        id("traceId", record.getTraceId());
        id("spanId", record.getSpanId());
        number("flags", record.getFlags());
        attributes("resource", resource.getResource().getAttributesList());
        text("resourceSchemaUrl", resource.getSchemaUrl());
        if (scope.hasScope()) {
            scope(scope.getScope());
        }
        text("schemaUrl", scope.getSchemaUrl());
        number("droppedAttributesCount", record.getDroppedAttributesCount());
        attributes("attributes", record.getAttributesList());
        if (record.getBody().getValueCase() != AnyValue.ValueCase.VALUE_NOT_SET) {
            json.writeFieldName("body");
            value(record.getBody());
        }
        json.writeEndObject();
    }

    private void scope(InstrumentationScope scope) throws IOException {
        json.writeObjectFieldStart("scope");
        text("name", scope.getName());
        text("version", scope.getVersion());
        attributes("attributes", scope.getAttributesList());
        json.writeEndObject();
    }

    private void time(String name, long unixNs) throws IOException {
        if (unixNs != 0) {
            Instant time = Instant.ofEpochSecond(
                    Long.divideUnsigned(unixNs, SECOND_NS), Long.remainderUnsigned(unixNs, SECOND_NS));
            text(name, time.toString());
        }
    }

    private void id(String name, ByteString id) throws IOException {
        text(name, HexFormat.of().formatHex(id.toByteArray()));
    }

    private void number(String name, int unsigned) throws IOException {
        if (unsigned != 0) {
            json.writeNumberField(name, Integer.toUnsignedLong(unsigned));
        }
    }

    private void text(String name, String text) throws IOException {
        if (!text.isEmpty()) {
            json.writeStringField(name, text);
        }
    }

    private void attributes(String name, List<KeyValue> attributes) throws IOException {
        if (!attributes.isEmpty()) {
            json.writeFieldName(name);
            object(attributes);
        }
    }

    private void object(List<KeyValue> members) throws IOException {
        json.writeStartObject();
        for (KeyValue member : members) {
            json.writeFieldName(member.getKey());
            value(member.getValue());
        }
        json.writeEndObject();
    }

    private void value(AnyValue value) throws IOException {
        switch (value.getValueCase()) {
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case INT_VALUE -> json.writeNumber(value.getIntValue());
            case DOUBLE_VALUE -> json.writeNumber(value.getDoubleValue()); // NaN and the infinities as strings
            case BYTES_VALUE -> json.writeBinary(value.getBytesValue().toByteArray());
            case KVLIST_VALUE -> object(value.getKvlistValue().getValuesList());
            case ARRAY_VALUE -> {
                json.writeStartArray();
                for (AnyValue element : value.getArrayValue().getValuesList()) {
                    value(element);
                }
                json.writeEndArray();
            }
            default -> json.writeNull();
        }
    }
}
