package io.replicatedlog.system.promises;

import static io.replicatedlog.system.fixture.ChannelUse.APPENDS;
import static io.replicatedlog.system.fixture.ChannelUse.awaitChannels;
import static io.replicatedlog.system.fixture.ChannelUse.channels;
import static io.replicatedlog.system.fixture.ChannelUse.singleCalls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that reach each other only through a proxy. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class ProxyBetweenNodesIT {

    private static final String NGINX = "/usr/sbin/nginx";
    private static final String HAPROXY = "/usr/sbin/haproxy";
    private static final Duration SOON = Duration.ofSeconds(60);

    private final int primaryPort = LibertyCluster.freePort();
    private final int secondaryPort = LibertyCluster.freePort();

    @TempDir
    private Path directory;

    @AutoClose
    private LibertyNode primary;

    @AutoClose
    private LibertyNode secondary;

    @Test
    void shouldUseChannelsUnlessNginxBuffers() throws IOException {
        launchNodes(NGINX);
        try (Program buffering = nginx("master_process off;", "proxy_ignore_headers X-Accel-Buffering;")) {
            await().atMost(SOON).until(() -> primary.log().contains("uses single calls, which are slower"));
            assertThat(singleCalls(primary.client(), "buffered", 2)).isGreaterThanOrEqualTo(APPENDS);
            buffering.terminate();
        }
        // The default is HTTP/1.0 to the node.
        for (String option : new String[] {"", "proxy_http_version 1.1;"}) {
            try (Program usual = nginx("master_process off;", option)) {
                awaitAppendsInAChannel();
                usual.terminate();
            }
        }
        assertThat(secondary.client().messages()).isEqualTo(primary.client().messages());
    }

    @Test
    void shouldLetTheOldWorkerOfNginxEndAfterAReload() throws IOException {
        launchNodes(NGINX);
        try (Program nginx = nginx(fromManual("nginx"), "")) {
            try {
                awaitAppendsInAChannel();
                ProcessHandle worker = nginx.handle().children().findAny().orElseThrow();

                Command.run("bash", "-c", "kill -HUP " + nginx.handle().pid());

                await().atMost(SOON).until(() -> !worker.isAlive());
                awaitAppendsInAChannel();
            } finally {
                nginx.terminate(); // SIGKILL would leave the workers
                nginx.awaitStatus();
            }
        }
    }

    @Test
    void shouldGiveUpTheChannelBehindHaproxyUntilItHasTheSettingsOfTheManual() throws IOException {
        launchNodes(HAPROXY);
        try (Program delaying = haproxy("defaults")) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(primary.log())
                            .containsPattern("uses single calls; the channel is far slower: .*option http-no-delay"));
            List<Long> times =
                    Stream.generate(this::appendMs).limit(21).sorted().toList();

            assertThat(times.get(10)).as("the median of %s", times).isLessThan(200);
            assertThat(channels(primary.client())).isZero();
            assertThat(primary.log()).doesNotContain("uses a channel");
            delaying.terminate();
        }
        try (Program old = haproxy(fromManual("haproxy"))) {
            awaitAppendsInAChannel();

            try (Program reloaded = haproxy(
                    fromManual("haproxy"), "-sf", Long.toString(old.handle().pid()))) {
                await().atMost(SOON).until(() -> !old.isAlive());
                assertThat(old.printed()).contains("hard-stop");
                awaitAppendsInAChannel();
                reloaded.terminate();
            }
        }
        assertThat(secondary.client().messages()).isEqualTo(primary.client().messages());
    }

    private void launchNodes(String proxy) {
        assumeTrue(Files.isExecutable(Path.of(proxy)), proxy + " is not installed");
        String secondaryUrl = "http://127.0.0.1:" + secondaryPort;
        String cluster = "proxied-" + primaryPort;
        secondary = LibertyCluster.node(
                cluster, "secondary", Map.of("APP_MODE", "SECONDARY", "REPLICATEDLOG_FAILOVER", "manual"));
        primary = LibertyCluster.node(
                cluster, "primary", Map.of("SECONDARY_URLS", secondaryUrl, "REPLICATEDLOG_FAILOVER", "manual"));
        secondary.advertise(secondaryUrl);
        primary.advertise("http://127.0.0.1:" + primaryPort);
        secondary.launch();
        primary.launch().awaitReady();
        secondary.awaitReady();
    }

    private void awaitAppendsInAChannel() {
        await().atMost(SOON)
                .until(() -> primary.client().append("through", 2, 500).status() == 200);
        awaitChannels(primary.client(), 2);
        assertThat(channels(primary.client())).isOne();
    }

    private long appendMs() {
        long startNs = System.nanoTime();
        assertThat(primary.client().append("timed", 2).status()).isEqualTo(200);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    /** The settings that the manual gives for a proxy, with a shorter time for the old process. */
    private static String fromManual(String proxy) throws IOException {
        Matcher block = Pattern.compile("```" + proxy + "\n([^`]+)```")
                .matcher(Files.readString(Path.of("docs/operate/deployment.md")));
        assertThat(block.find()).as("the manual has settings for %s", proxy).isTrue();
        return block.group(1).replace("30s", "2s");
    }

    /** @param settings end inside the section {@code defaults} */
    private Program haproxy(String settings, String... arguments) throws IOException {
        Path configuration = Files.writeString(directory.resolve("haproxy.cfg"), """
                %s
                  mode http
                  maxconn 100
                  timeout connect 5s
                  timeout client 50s
                  timeout server 50s
                listen primary
                  bind 127.0.0.1:%d
                  server node %s
                listen secondary
                  bind 127.0.0.1:%d
                  server node %s
                """.formatted(
                        settings, primaryPort, address(primary), secondaryPort, address(secondary)));
        return new Program(
                        Stream.concat(Stream.of(HAPROXY, "-db", "-f", configuration.toString()), Stream.of(arguments))
                                .toArray(String[]::new))
                .start();
    }

    private static String address(LibertyNode node) {
        return node.url().replace("http://", "");
    }

    private Program nginx(String main, String http) throws IOException {
        Path configuration = Files.writeString(directory.resolve("nginx.conf"), """
                daemon off;
                %s
                pid nginx.pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path body; proxy_temp_path proxy;
                  fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
                  %s
                  server { listen 127.0.0.1:%d; location / { proxy_pass %s; } }
                  server { listen 127.0.0.1:%d; location / { proxy_pass %s; } }
                }
                """.formatted(
                        main, http, primaryPort, primary.url(), secondaryPort, secondary.url()));
        return new Program(NGINX, "-p", directory.toString(), "-e", "stderr", "-c", configuration.toString()).start();
    }
}
