package io.replicatedlog.system.promises;

import static io.replicatedlog.system.fixture.ChannelUse.APPENDS;
import static io.replicatedlog.system.fixture.ChannelUse.awaitChannels;
import static io.replicatedlog.system.fixture.ChannelUse.singleCalls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SideBySide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that reach each other only through nginx. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@SideBySide
class ProxyBetweenNodesIT {

    private static final String NGINX = "/usr/sbin/nginx";
    private static final Duration SOON = Duration.ofSeconds(60);

    private final int primaryPort = LibertyCluster.freePort();
    private final int secondaryPort = LibertyCluster.freePort();

    @TempDir
    private Path directory;

    @Test
    void shouldUseChannelsUnlessTheProxyBuffers() throws IOException {
        assumeTrue(Files.isExecutable(Path.of(NGINX)), "nginx is not installed");
        String secondaryUrl = "http://127.0.0.1:" + secondaryPort;
        try (LibertyNode secondary = LibertyCluster.node("proxied", "secondary", Map.of("APP_MODE", "SECONDARY"));
                LibertyNode primary = LibertyCluster.node(
                        "proxied",
                        "primary",
                        Map.of("SECONDARY_URLS", secondaryUrl, "REPLICATEDLOG_FAILOVER", "manual"))) {
            secondary.configure(Map.of("REPLICATEDLOG_FAILOVER", "manual"));
            secondary.advertise(secondaryUrl);
            primary.advertise("http://127.0.0.1:" + primaryPort);
            secondary.launch();
            primary.launch();

            try (Program buffering = nginx(primary, secondary, "proxy_ignore_headers X-Accel-Buffering;")) {
                await().atMost(SOON).until(() -> primary.log().contains("uses single calls, which are slower"));
                assertThat(singleCalls(primary.client(), "buffered", 2)).isGreaterThanOrEqualTo(APPENDS);
                buffering.terminate();
            }
            // The default is HTTP/1.0 to the node.
            for (String option : new String[] {"", "proxy_http_version 1.1;"}) {
                try (Program usual = nginx(primary, secondary, option)) {
                    await().atMost(SOON)
                            .until(() ->
                                    primary.client().append("through", 2, 500).status() == 200);
                    awaitChannels(primary.client(), 2);
                    usual.terminate();
                }
            }
            assertThat(secondary.client().messages()).isEqualTo(primary.client().messages());
        }
    }

    private Program nginx(LibertyNode primary, LibertyNode secondary, String option) throws IOException {
        Path configuration = Files.writeString(directory.resolve("nginx.conf"), """
                daemon off;
                master_process off;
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
                        option, primaryPort, primary.url(), secondaryPort, secondary.url()));
        return new Program(NGINX, "-p", directory.toString(), "-e", "stderr", "-c", configuration.toString()).start();
    }
}
