package io.replicatedlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.StorageException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureTest {

    @Test
    void shouldDescribeTheRootCause() {
        assertThat(describe(new ConnectException("Connection refused"))).startsWith("connection refused (");
        assertThat(describe(new SocketTimeoutException("Read timed out"))).startsWith("no answer in time (");
        assertThat(describe(new UnknownHostException("secondary1"))).startsWith("unknown host (");
        assertThat(describe(new IOException("Broken pipe"))).isEqualTo("connection lost");
    }

    @Test
    void shouldNotNameTheClassOfAnUnknownFailure() {
        assertThat(describe(new NullPointerException("\"jakarta.json.JsonObject.get()\" is null")))
                .isEqualTo("call failed");
    }

    @Test
    void shouldReturnTheMessageOfAnExceptionOfThisProject() {
        String full = "The disk is full: 5 bytes are left in /data; free disk space";
        StorageException failed = StorageException.failed("/data/log cannot be forced", new IOException("I/O error"));

        assertThat(describe(new LogFullException(full))).isEqualTo(full);
        assertThat(describe(failed)).isEqualTo("/data/log cannot be forced (I/O error)");
        assertThat(describe(new OfAnotherPackageException("it answered with status 409", new IOException("cut"))))
                .isEqualTo("it answered with status 409");
        assertThat(Failure.describe(new LogFullException(full))).isEqualTo(full);
    }

    @Test
    void shouldDescribeTheRootCauseOfAnExceptionWithoutAMessage() {
        assertThat(describe(new OfAnotherPackageException(null, new ConnectException("Connection refused"))))
                .startsWith("connection refused (");
    }

    /** An exception of a package that this one does not know. */
    private static final class OfAnotherPackageException extends ReplicatedLogException {
        private static final long serialVersionUID = 1L;

        OfAnotherPackageException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    @Test
    void shouldDistinguishATimeoutFromOtherFailures() {
        assertThat(Failure.isTimeout(wrapped(new SocketTimeoutException()))).isTrue();
        assertThat(Failure.isTimeout(wrapped(new ConnectException()))).isFalse();
        assertThat(Failure.describe(new TimeoutException("replicate"))).startsWith("no answer in time (");
    }

    private static String describe(Throwable root) {
        return Failure.describe(wrapped(root));
    }

    private static Throwable wrapped(Throwable root) {
        return new IllegalStateException("the client's machinery", new RuntimeException(root));
    }
}
