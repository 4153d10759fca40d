package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A port on loopback, with or without TLS. It closes each connection after a script, whatever is unread. */
final class RawService implements AutoCloseable {

    private static final String PASSWORD = "password";

    private final Optional<SSLContext> tls;
    private final ServerSocket server;

    interface Script {
        void run(Socket socket) throws IOException;
    }

    RawService(boolean isSecure, Path folder, Script script)
            throws IOException, GeneralSecurityException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        tls = isSecure ? Optional.of(selfSigned(folder.resolve("key.p12"))) : Optional.empty();
        server = isSecure
                ? tls.get().getServerSocketFactory().createServerSocket(0, 10, loopback)
                : new ServerSocket(0, 10, loopback);
        new Thread(() -> {
                    while (!server.isClosed()) {
                        serve(script);
                    }
                })
                .start();
    }

    private void serve(Script script) {
        try (Socket socket = server.accept()) {
            script.run(socket);
        } catch (IOException e) {
            // The client sees the closed connection.
        }
    }

    private static SSLContext selfSigned(Path file) throws IOException, GeneralSecurityException, InterruptedException {
        String options = "-genkeypair -keyalg EC -dname CN=localhost -ext san=dns:localhost -storepass " + PASSWORD
                + " -keystore ";
        assertThat(new ProcessBuilder((System.getProperty("java.home") + "/bin/keytool " + options + file).split(" "))
                        .start()
                        .waitFor())
                .isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** Answers after the first bytes of a request. */
    static void answer(Socket socket, int status) throws IOException {
        socket.setTcpNoDelay(true);
        assertThat(socket.getInputStream().read(new byte[4_096])).isPositive();
        socket.getOutputStream()
                .write(("HTTP/1.1 " + status + " \r\nContent-Length: 0\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
    }

    EntryPost post(Limits limits) {
        return new EntryPost(
                (tls.isPresent() ? "https" : "http") + "://localhost:" + server.getLocalPort(),
                tls,
                Optional::empty,
                limits,
                false);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
