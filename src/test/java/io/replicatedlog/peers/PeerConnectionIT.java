package io.replicatedlog.peers;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.replicatedlog.Gate;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.RoleSettings;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Pause;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The real REST client, inside a managed Liberty, with peers that misbehave. */
@ExtendWith(ArquillianExtension.class)
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Alone
@Gate
class PeerConnectionIT {

    private static final int TIMEOUT_MS = 500;

    private static final NodeConfig.Access OPEN =
            new NodeConfig.Access(false, false, false, Optional.empty(), RoleSettings.DEFAULT, Optional.empty());

    private static final Epoch EPOCH = new Epoch(new UUID(0, 1), 1);

    /** The type of the first record of a TLS connection. */
    private static final int TLS_HANDSHAKE = 22;

    /** More bytes than the socket buffers of both sides hold. */
    private static final int LARGE_BYTES = 40_000_000;

    @Deployment
    static WebArchive application() {
        return ShrinkWrap.createFromZipFile(WebArchive.class, new File("src/target/replicated-log.war"))
                .addClasses(PeerConnectionIT.class, Pause.class);
    }

    @Test
    void shouldAbortAWriteToAPeerThatDoesNotRead() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerConnection connection = new PeerConnection(url(peer), TIMEOUT_MS, OPEN)) {
            CompletableFuture<CompletionStage<Acknowledgement>> call = CompletableFuture.supplyAsync(
                    () -> connection.replicate(batch(LARGE_BYTES)), Thread.ofPlatform()::start);
            try (Socket silent = peer.accept()) {
                assertTrue(silent.isConnected());
                // no time-out ends this call; abort() must
                assertThrows(TimeoutException.class, () -> call.get(4 * TIMEOUT_MS, TimeUnit.MILLISECONDS));

                connection.abort();

                assertNotNull(assertThrows(ExecutionException.class, () -> call.get(10, TimeUnit.SECONDS))
                        .getCause());
            }
        }
    }

    @Test
    void shouldFailACallToAPeerThatDoesNotAnswer() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerConnection connection = new PeerConnection(url(peer), TIMEOUT_MS, OPEN)) {
            long start = System.nanoTime();

            RuntimeException failure = assertThrows(RuntimeException.class, () -> connection.replicate(batch(100)));

            assertTrue(Failure.isTimeout(failure), failure::toString);
            assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(10));
            assertFalse(peer.isClosed());
        }
    }

    /** A connection closes without an answer, as a kept-alive one may. */
    @Test
    void shouldRepeatACallByItsRetryAnnotation() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerConnection connection = new PeerConnection(url(peer), 10_000, OPEN)) {
            for (int dropped : new int[] {0, 1}) { // the first call loads classes, which outlasts the time for repeats
                CompletableFuture<CompletionStage<ReadIndex>> call =
                        CompletableFuture.supplyAsync(connection::readIndex, Thread.ofPlatform()::start);
                for (int i = 0; i < dropped; i++) {
                    accept(peer).close();
                }
                answer(peer, 0);
                assertEquals(
                        7,
                        call.get(10, TimeUnit.SECONDS)
                                .toCompletableFuture()
                                .join()
                                .offset());
            }

            // The same failure ends a call without the annotation.
            CompletableFuture<?> once = CompletableFuture.supplyAsync(
                    () -> connection.startElection(new Handover(EPOCH, false)), Thread.ofPlatform()::start);
            accept(peer).close();
            assertThrows(ExecutionException.class, () -> once.get(5, TimeUnit.SECONDS));
        }
    }

    /** The time-out of the socket is far away: only that of the annotation, 2 s, can fail this call. */
    @Test
    void shouldFailALateCallByItsTimeoutAnnotation() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerConnection connection = new PeerConnection(url(peer), 50_000, OPEN)) {
            CompletableFuture<?> call =
                    CompletableFuture.supplyAsync(connection::readIndex, Thread.ofPlatform()::start);

            answer(peer, 3_000);

            assertInstanceOf(
                    org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException.class,
                    assertThrows(ExecutionException.class, () -> call.get(10, TimeUnit.SECONDS))
                            .getCause());
        }
    }

    /** Accepts a connection, and reads the head of its request. */
    private static Socket accept(ServerSocket peer) throws IOException {
        peer.setSoTimeout(20_000);
        Socket called = peer.accept();
        BufferedReader request = new BufferedReader(new InputStreamReader(called.getInputStream(), US_ASCII));
        assertTrue(request.lines().anyMatch(String::isEmpty));
        return called;
    }

    /** Answers a request for the read index after a delay. */
    private static void answer(ServerSocket peer, long delayMs) throws IOException {
        String body = WireJson.write(new ReadIndex(EPOCH, 7)).toString();
        try (Socket called = accept(peer)) {
            Pause.ofMs(delayMs);
            called.getOutputStream()
                    .write(("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(US_ASCII));
        }
    }

    /** A proxy may terminate TLS in front of nodes without TLS. */
    @Test
    void shouldCallAPeerWithTlsFromANodeWithoutTls() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                PeerConnection connection =
                        new PeerConnection(URI.create("https://127.0.0.1:" + peer.getLocalPort()), TIMEOUT_MS, OPEN)) {
            CompletableFuture<CompletionStage<Acknowledgement>> call =
                    CompletableFuture.supplyAsync(() -> connection.replicate(batch(100)), Thread.ofPlatform()::start);
            try (Socket called = peer.accept()) {
                assertEquals(TLS_HANDSHAKE, called.getInputStream().read());
            }
            assertThrows(ExecutionException.class, () -> call.get(10, TimeUnit.SECONDS));
        }
    }

    private static URI url(ServerSocket peer) {
        return URI.create("http://127.0.0.1:" + peer.getLocalPort());
    }

    private static Batch batch(int bytes) {
        InMemoryLog log = new InMemoryLog(2L * bytes + 1_000);
        log.append(1, 0, new byte[0], List.of(new byte[bytes]));
        return new Batch(
                EPOCH,
                0,
                0,
                0,
                Long.MAX_VALUE,
                0,
                Map.of(),
                0,
                new UUID(0, 2),
                URI.create("http://primary:8080"),
                Optional.empty(),
                1,
                log.read(0, 1, bytes));
    }
}
