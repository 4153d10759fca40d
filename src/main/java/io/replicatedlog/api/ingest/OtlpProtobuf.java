package io.replicatedlog.api.ingest;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.WireFormat;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.reading.JsonText;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * Parses the binary encoding of OTLP. The library's parser knows no limit of memory, and refuses a whole request for one
 * string that is not UTF-8. So a first pass measures the request, and replaces such bytes in the body with {@code ?}.
 */
final class OtlpProtobuf {

    private final byte[] body;
    private final CodedInputStream in;
    private final IntConsumer replaced;

    private OtlpProtobuf(byte[] body, IntConsumer replaced) {
        this.replaced = replaced;
        this.body = body;
        this.in = CodedInputStream.newInstance(body);
    }

    /** @param replaced receives the numbers of replaced bytes */
    static ExportLogsServiceRequest read(byte[] body, IntConsumer replaced, LongConsumer heap) {
        try {
            heap.accept(2L * body.length
                    + new OtlpProtobuf(body, replaced).prepare(ExportLogsServiceRequest.getDescriptor(), 0));
            CodedInputStream prepared = CodedInputStream.newInstance(body);
            prepared.setRecursionLimit(JsonText.MAX_DEPTH);
            ExportLogsServiceRequest request = DiscardUnknownFieldsParser.wrap(ExportLogsServiceRequest.parser())
                    .parseFrom(prepared);
            prepared.checkLastTagWas(0);
            return request;
        } catch (IOException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "The body is not an ExportLogsServiceRequest in protobuf, or is cut off");
        }
    }

    /** @return the heap for the objects of the message that starts here */
    private long prepare(Descriptor type, int depth) throws IOException {
        if (depth > JsonText.MAX_DEPTH) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "The messages are nested deeper than " + JsonText.MAX_DEPTH + " levels");
        }
        long heapBytes = OtlpEncoding.MESSAGE_BYTES;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                heapBytes += prepare(field.getMessageType(), depth + 1);
                in.popLimit(outerLimit);
            } else {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                heapBytes += OtlpEncoding.STRING_BYTES;
                if (field.getType() == FieldDescriptor.Type.STRING) {
                    int until = in.getTotalBytesRead();
                    BodyText.forEachInvalid(body, until - length, until, this::replace);
                }
            }
        }
        return heapBytes;
    }

    private void replace(int from, int until) {
        Arrays.fill(body, from, until, (byte) '?');
        replaced.accept(until - from);
    }
}
