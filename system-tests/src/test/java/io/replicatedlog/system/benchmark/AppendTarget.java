package io.replicatedlog.system.benchmark;

import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The request that makes one node store a message on a majority. It can be repeated unchanged.
 *
 * @param trust accepts the node's certificate
 * @param json the body to post
 */
record AppendTarget(URI url, SSLContext trust, Optional<String> token, String json) {}
