package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.client.Credentials;
import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code examples/nginx.conf} in front of a node of {@code init}, with Debian's nginx and the newest one. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class ProxyInFrontIT {

    private static final Duration SOON = Duration.ofMinutes(2);

    /** More than a worker serves with the defaults of nginx, or of Debian. */
    private static final int FOLLOWERS = 400;

    private static final int CLIENTS = 6;

    private final int nodePort = LibertyCluster.freePort();
    private final int proxyPort = LibertyCluster.freePort();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"/usr/sbin/nginx", "newest-nginx"})
    void shouldPassWhatANodeAcceptsAndRefuseTheRest(String program) throws IOException {
        assumeTrue(Command.succeeds("sh", "-c", "command -v " + program), program + " is not installed");
        Program.installJar(folder);
        run("""
                replicated-log init prod --nodes $NODE --also log.example.com
                cp prod/localhost-*/node.pem log.pem; cp prod/localhost-*/node.key log.key; cp prod/ca.pem .
                replicated-log token orders --from prod --admin --valid 1h $(seq -f '--read order-%g-*' 350) >token
                """);
        assertThat(Files.size(folder.resolve("token"))).isGreaterThan(9_000);
        try (Program node =
                shell("exec replicated-log --config prod/localhost-*").start()) {
            try {
                await().atMost(SOON)
                        .pollInterval(Duration.ofSeconds(1))
                        .untilAsserted(() -> assertThat(status("$NODE/api/v1/ready"))
                                .as(node::printed)
                                .isEqualTo("200"));
                try (FaultyLink link = new FaultyLink("https://127.0.0.1:" + nodePort);
                        Program nginx = nginx(program, URI.create(link.url()).getPort())) {
                    awaitProxy(nginx);
                    shareNoConnection(link);
                    serveReadersAfterConnectTimeouts(link);
                }
                try (Program nginx = nginx(program, nodePort)) {
                    awaitProxy(nginx);
                    passLargeRequestsAndEvents();
                    passTheLargestIngest();
                    passManyFollowers();
                    refuseTheRest();
                    revokeByPasting();
                }
            } finally {
                node.terminate(); // SIGKILL would leave the server
                node.awaitStatus();
            }
        }
    }

    private void awaitProxy(Program nginx) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status("$PROXY/api/v1/ready"))
                        .as(nginx::printed)
                        .isEqualTo("200"));
    }

    /** Request smuggling needs a connection that a second client uses. */
    private void shareNoConnection(FaultyLink link) {
        long before = link.connections();
        for (int client = 0; client < CLIENTS; client++) {
            assertThat(status("$PROXY/api/v1/entries")).isEqualTo("200");
        }
        assertThat(link.connections() - before).as("connections to the node").isGreaterThanOrEqualTo(CLIENTS);
    }

    /** An overloaded node is late with some handshakes. */
    private void serveReadersAfterConnectTimeouts(FaultyLink link) {
        link.hold(true);
        assertThat(status("$PROXY/api/v1/entries")).isIn("502", "504");
        link.hold(false);

        for (int client = 0; client < CLIENTS; client++) {
            assertThat(status("$PROXY/api/v1/entries")).isEqualTo("200");
        }
    }

    private void passLargeRequestsAndEvents() {
        run("for line in 1 2 3 4 5 6; do printf '{\"message\":\"%01000000d\"}\\n' $line; done >large");
        assertThat(status("-H 'Content-Type: application/x-ndjson' --data-binary @large $PROXY/api/v1/append"))
                .isEqualTo("200");
        assertThat(status("--oauth2-bearer $(printf %032760d 0) $PROXY/api/v1/cluster"))
                .as("the node's own answer to the longest token")
                .isEqualTo("401");
        run("echo placed | replicated-log append order-17");
        try (Program follower =
                shell("exec replicated-log read order-17 --follow").start()) {
            await().atMost(SOON).until(() -> follower.printed().contains("placed"));
            run("echo paid | replicated-log append order-17");
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> follower.printed().contains("paid"));
        }
        assertThat(run("replicated-log backup archive/")).contains("to before 8");
    }

    private void passTheLargestIngest() throws IOException {
        Files.writeString(folder.resolve("largest"), ("x".repeat(65_535) + "\n").repeat(256));
        assertThat(status(
                        "-H 'Content-Type: text/plain' --data-binary @largest $PROXY/api/v1/ingest/lines?split=lines"))
                .isEqualTo("200");
    }

    private void passManyFollowers() throws IOException {
        SSLSocketFactory sockets =
                Credentials.trusting(folder.resolve("ca.pem")).getSocketFactory();
        String request =
                "GET /api/v1/streams/order-17 HTTP/1.0\r\nHost: localhost\r\nAccept: text/event-stream\r\nAuthorization: Bearer "
                        + Files.readString(folder.resolve("token")).strip() + "\r\n\r\n";
        List<AutoCloseable> opened = new ArrayList<>();
        List<BufferedReader> followers = new ArrayList<>();
        try {
            while (followers.size() < FOLLOWERS) {
                Socket socket = sockets.createSocket("127.0.0.1", proxyPort);
                opened.add(socket);
                socket.setSoTimeout((int) SOON.toMillis());
                socket.setTcpNoDelay(true);
                socket.getOutputStream().write(request.getBytes(UTF_8));
                BufferedReader answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                followers.add(answer);
                assertThat(answer.readLine()).as("follower " + followers.size()).contains(" 200");
            }
            run("echo shipped | replicated-log append order-17");
            assertThat(followers).allMatch(answer -> answer.lines().anyMatch(line -> line.contains("shipped")));
        } finally {
            Closing.all(opened);
        }
    }

    private void refuseTheRest() {
        assertThat(status("$NODE/metrics")).isEqualTo("200");
        assertThat(status("$PROXY/metrics")).isEqualTo("404");
        assertThat(status("--json {} $NODE/api/v1/internal/replicate")).isEqualTo("401");
        assertThat(status("--json {} $PROXY/api/v1/internal/replicate")).isEqualTo("404");
        assertThat(
                        status(
                                "-H 'Content-Length: 15' -H 'Content-Length: 16' --json '{\"message\":\"x\"}' $PROXY/api/v1/append"))
                .isEqualTo("400");
    }

    private void revokeByPasting() {
        run("cat token >>$(echo prod/localhost-*/revoked)");
        await().atMost(SOON).until(() -> status("$PROXY/api/v1/cluster"), "401"::equals);
    }

    /** The other two nodes are down. */
    private Program nginx(String program, int upstreamPort) throws IOException {
        Matcher block =
                Pattern.compile("```nginx\n([^`]+)```").matcher(Files.readString(Path.of("docs/operate/security.md")));
        String onLoopback = Files.readString(Path.of("examples/nginx.conf"))
                .replace("listen 443", "listen 127.0.0.1:" + proxyPort)
                .replace("n1:8443", "127.0.0.1:" + LibertyCluster.freePort())
                .replace("n2:8443", "127.0.0.1:" + upstreamPort)
                .replace("n3:8443", "127.0.0.1:" + LibertyCluster.freePort())
                .replace("/etc/nginx", folder.toString());
        assertThat(block.find()).as("the lines outside http").isTrue();
        Path configuration = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                user nobody nogroup;
                %s
                http {
                  access_log off;
                  client_body_temp_path body; proxy_temp_path proxy;
                  fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
                  %s
                }
                """.formatted(block.group(1), onLoopback));
        return new Program(program, "-p", folder.toString(), "-e", "stderr", "-c", configuration.toString()).start();
    }

    private String status(String arguments) {
        return run("curl -s --noproxy '*' -o /dev/null -w '%{http_code}' --cacert ca.pem --oauth2-bearer $(cat token) "
                + arguments + " || true");
    }

    private String run(String script) {
        return shell(script).output();
    }

    private Program shell(String script) {
        String proxy = "https://localhost:" + proxyPort;
        return new Program("bash", "-eu", "-c", script)
                .in(folder)
                .with("PATH", folder.resolve("bin") + ":/usr/bin:/bin")
                .with("HTTP_HOST", "127.0.0.1")
                .with("NODE", "https://localhost:" + nodePort)
                .with("PROXY", proxy)
                .with("REPLICATEDLOG_URL", proxy)
                .with("REPLICATEDLOG_CACERT", "ca.pem")
                .with("REPLICATEDLOG_TOKEN_FILE", "token");
    }
}
