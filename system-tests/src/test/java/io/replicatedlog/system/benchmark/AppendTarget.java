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
record AppendTarget(URI url, SSLContext trust, Optional<String> token, String json) {

    /** Sends the request from each connection, one after another. */
    Wrk.Result saturate(int connections, int seconds) {
        return token.map(bearer -> Wrk.authorized(url.toString(), connections, seconds, bearer, json))
                .orElseGet(() -> Wrk.post(url.toString(), connections, seconds, json));
    }
}
