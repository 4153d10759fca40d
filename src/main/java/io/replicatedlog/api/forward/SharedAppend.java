package io.replicatedlog.api.forward;

import java.util.List;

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
     * @param authorization the header's values
     * @param waitsFor the write concern and the time-out, because the answer comes when the last append has its outcome
     */
    public record Kind(List<String> authorization, Object waitsFor) {}
}
