package io.replicatedlog.api.forward;

import java.util.List;
import java.util.Map;

/**
 * A POST request for the primary.
 *
 * @param path with the query
 */
public record ForwardedRequest(String path, Map<String, List<String>> headers, byte[] body) {}
