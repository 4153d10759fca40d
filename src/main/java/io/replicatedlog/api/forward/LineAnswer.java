package io.replicatedlog.api.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.Problem;
import jakarta.json.JsonObject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.HashMap;
import java.util.Map;

/** Turns a line of the answer to several appends into the response that its append would have got alone. */
final class LineAnswer {

    private LineAnswer() {}

    /** @param all the whole answer */
    static Answer of(String line, Answer all) {
        Map<String, String> headers = new HashMap<>();
        headers.put(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_JSON);
        headers.put(LogIds.HEADER, all.headers().get(LogIds.HEADER));
        if (line.startsWith("{\"offset\":") && !line.contains("satisfied")) { // as nearly all: needs no parser
            return new Answer(200, headers, line.getBytes(UTF_8));
        }
        JsonObject json = Problem.json(line);
        int status = json.containsKey("offset") ? 202 : json.getInt("status");
        if (status == 202) {
            long last = json.getJsonNumber("offset").longValueExact() + json.getInt("count", 1) - 1;
            headers.put(HttpHeaders.LOCATION, "/api/v1/entries/" + last);
        } else {
            headers = Problem.headers(status, "unknown".equals(json.getString("appended")));
        }
        return new Answer(status, headers, line.getBytes(UTF_8));
    }
}
