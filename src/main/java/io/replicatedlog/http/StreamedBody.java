package io.replicatedlog.http;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.SEVERE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.logging.Logger;

/** A body that the client receives whole, or with a broken connection. A failure before the first byte can still be a problem document. */
public record StreamedBody(StreamingOutput body, Transfer transfer) implements StreamingOutput {

    private static final Logger LOG = Logger.getLogger(StreamedBody.class.getName());

    @Override
    public void write(OutputStream out) {
        Watched watched = new Watched(out);
        transfer.begin();
        try {
            body.write(watched);
            transfer.finish();
        } catch (TrimmedException | StorageException e) {
            if (!watched.hasBegun) {
                transfer.finish();
                throw e;
            }
            abort(e);
        } catch (IOException | RuntimeException | Error e) {
            BrokenClasses.check(e);
            abort(e);
        }
    }

    private void abort(Throwable failure) {
        transfer.abort();
        boolean isExpected = failure instanceof ReplicatedLogException
                || failure instanceof IOException
                || failure.getCause() instanceof IOException; // JSON-P wraps the failure of a connection
        LOG.log(isExpected ? FINE : SEVERE, "An answer was aborted", failure);
    }

    private static final class Watched extends FilterOutputStream {

        private boolean hasBegun;

        private Watched(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int b) throws IOException {
            hasBegun = true;
            out.write(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            hasBegun = true;
            out.write(bytes, offset, length);
        }
    }
}
