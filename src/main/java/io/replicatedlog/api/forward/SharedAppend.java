package io.replicatedlog.api.forward;

import java.util.List;
import java.util.Map;

/**
 * An append that can be forwarded in one request with those of other clients.
 *
 * @param line the append as a line of {@code /api/v1/appends}, without a line end
 * @param messages the number of its messages
 */
public record SharedAppend(Kind kind, byte[] line, int messages) {

    /**
     * The properties that appends in one request have in common.
     *
     * @param credentials the headers with the token, by which the primary knows the writer and its rights
     * @param waitsFor the write concern and the time-out, because the answer comes when the last append has its outcome
     */
    public record Kind(Map<String, List<String>> credentials, Object waitsFor) {}
}
