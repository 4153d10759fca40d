package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import jakarta.json.Json;
import jakarta.json.JsonObjectBuilder;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The two encodings of OTLP/HTTP. An answer has the encoding of its request. */
enum OtlpEncoding {
    JSON(MediaType.APPLICATION_JSON),
    PROTOBUF(OtlpEncoding.PROTOBUF_TYPE);

    static final String PROTOBUF_TYPE = "application/x-protobuf";

    /** The heap of a parsed message beside its fields. A message can be two bytes of a body. */
    static final int MESSAGE_BYTES = 96;

    /** The heap of a parsed string beside its characters. */
    static final int STRING_BYTES = 48;

    /** The field {@code message} of {@code google.rpc.Status}, which OpenTelemetry's library does not have. */
    private static final int STATUS_MESSAGE = 2;

    private final String type;

    OtlpEncoding(String type) {
        this.type = type;
    }

    /** @param contentType the header; {@code null} if it is absent */
    static Optional<OtlpEncoding> of(String contentType) {
        String name = String.valueOf(contentType).split(";", -1)[0].strip();
        return Stream.of(values())
                .filter(one -> one.type.equalsIgnoreCase(name))
                .findFirst();
    }

    static BadRequestProblem unsupported() {
        return new BadRequestProblem(
                ProblemType.UNSUPPORTED_MEDIA_TYPE,
                "Send OTLP with Content-Type: " + PROTOBUF.type + " or " + JSON.type);
    }

    String type() {
        return type;
    }

    /**
     * Adds each log record.
     *
     * @param heap reserves bytes for the parsed request
     * @return empty, because OTLP gives a request no id
     * @throws BadRequestProblem if the body is no request in this encoding
     */
    Optional<String> decode(byte[] body, Events events, LongConsumer heap) {
        OtlpRecords.split(
                this == JSON ? OtlpJson.read(body, heap) : OtlpProtobuf.read(body, events::countReplaced, heap),
                events);
        return Optional.empty();
    }

    /** An {@code ExportLogsServiceResponse}. Changed records are a warning: a partial success that rejects nothing. */
    ShortBody success(Events.Invalid invalid) {
        List<String> warnings = new ArrayList<>();
        if (invalid.rejected() + invalid.inPieces() > 0) {
            warnings.add(invalid.rejected() + invalid.inPieces()
                    + " log records exceed replicatedlog.max-message-bytes, and were "
                    + (invalid.rejected() > 0 ? "rejected; invalid=keep stores them in pieces" : "stored in pieces"));
        }
        if (invalid.replacedBytes() > 0) {
            warnings.add(invalid.replacedBytes() + " bytes in strings are not UTF-8, and were stored as \"?\"");
        }
        if (warnings.isEmpty()) {
            return new ShortBody(this == JSON ? "{}".getBytes(UTF_8) : new byte[0]);
        }
        String message = String.join(". ", warnings);
        if (this == JSON) {
            return json(Json.createObjectBuilder()
                    .add(
                            "partialSuccess",
                            Json.createObjectBuilder()
                                    .add("rejectedLogRecords", Integer.toString(invalid.rejected()))
                                    .add("errorMessage", message)));
        }
        return new ShortBody(ExportLogsServiceResponse.newBuilder()
                .setPartialSuccess(ExportLogsPartialSuccess.newBuilder()
                        .setRejectedLogRecords(invalid.rejected())
                        .setErrorMessage(message))
                .build()
                .toByteArray());
    }

    /** A {@code google.rpc.Status}. */
    ShortBody failure(String message) {
        if (this == JSON) {
            return json(Json.createObjectBuilder().add("message", message));
        }
        return new ShortBody(UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(STATUS_MESSAGE, ByteString.copyFromUtf8(message))
                .build()
                .toByteArray());
    }

    private static ShortBody json(JsonObjectBuilder object) {
        return new ShortBody(object.build().toString().getBytes(UTF_8));
    }
}
