package io.replicatedlog.client;

import java.util.List;

/**
 * The nodes of the log, and the means to call them.
 *
 * @param names the URLs, for log lines and exceptions
 * @param hasToken true if requests carry a token, which the application can renew
 * @param answerTimeoutMs how long a node may be silent before the client sends the request to another node
 */
record Nodes(List<String> names, Transport transport, Route route, Time time, boolean hasToken, long answerTimeoutMs) {}
