package io.replicatedlog.channel;

import io.replicatedlog.protocol.Failure;
import jakarta.ws.rs.WebApplicationException;

/** Describes a failed call that opens a channel. */
final class OpeningFailure {

    private OpeningFailure() {}

    static String describe(Throwable failure) {
        if (failure instanceof WebApplicationException refused) {
            int status = refused.getResponse().getStatus();
            return "status " + status + (status == 404 ? ", as with channels off" : "");
        }
        return Failure.describe(failure);
    }
}
