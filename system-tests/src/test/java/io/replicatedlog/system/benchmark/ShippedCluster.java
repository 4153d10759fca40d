package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/** Three nodes of a jar as a user starts them: on a machine that has never run the jar, and without options. */
final class ShippedCluster implements Contender {

    /** The name of the script beside a jar that has one. */
    static final String LAUNCHER = "replicated-log";

    private static final String BODY = LogClient.body("x".repeat(100), "majority");
    private static final String APPEND = "/api/v1/append";

    private final Path jar;
    private final Path directory;
    private final List<LibertyNode> nodes = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final List<LogClient> clients = new ArrayList<>();
    private String token = "";

    /** @param isSecured whether the nodes have TLS and tokens, with the unchanged files of {@code init} */
    ShippedCluster(Path jar, boolean isSecured) throws IOException, GeneralSecurityException {
        this.jar = jar;
        directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "shipped");
        // The fixture leaves out a variable with an empty value.
        Map<String, String> settings = LibertyCluster.with(
                LibertyCluster.NO_OPTIONS, Map.of("WLP_JAR_EXTRACT_ROOT", directory.toString(), "WLP_OUTPUT_DIR", ""));
        for (int number = 0; number < NODES; number++) {
            LibertyNode node = LibertyCluster.node(directory.getFileName().toString(), "node" + number, settings);
            node.useJar(jar);
            node.configure(Map.of("REPLICATEDLOG_DATA_DIRECTORY", directory + "/data" + number));
            nodes.add(node);
            urls.add(isSecured ? node.url().replace("http://127.0.0.1", "https://localhost") : node.url());
            clients.add(new LogClient(urls.get(number), Duration.ofSeconds(30)));
        }
        if (isSecured) {
            secure();
        }
        nodes.forEach(node -> node.configure(Map.of("REPLICATEDLOG_NODES", String.join(",", urls))));
        nodes.forEach(LibertyNode::launch);
    }

    private void secure() throws IOException, GeneralSecurityException {
        Path files = directory.resolve("init");
        SSLContext trust = KeyStores.trusting(KeyStores.ofInit(files, urls).trust());
        token = Program.jar("token", "bench", "--from", files.toString(), "--admin", "--valid", "1d")
                .output()
                .lines()
                .filter(line -> line.startsWith("eyJ"))
                .findFirst()
                .orElseThrow();
        clients.replaceAll(client -> client.with(trust).with(token));
        for (int number = 0; number < NODES; number++) {
            nodes.get(number).useFilesOfInit(files, urls.get(number));
            nodes.get(number).configure(Map.of("HTTP_PORT", "-1"));
        }
    }

    @Override
    public boolean stores(int node) {
        try {
            return clients.get(node).post(APPEND, BODY).status() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    @Override
    public double rate(int connections, int seconds) {
        return rate(leader(), APPEND, BODY, connections, seconds);
    }

    /** @param json to post; empty to get the path */
    double rate(int node, String path, String json, int connections, int seconds) {
        return Wrk.authorized(url(node) + path, connections, seconds, token, json)
                .withoutErrors()
                .requestsPerSecond();
    }

    /** The command {@code status}, run as the jar's manual installs it. */
    Program status() {
        Path launcher = jar.resolveSibling(LAUNCHER);
        Program status = Files.exists(launcher)
                ? new Program("sh", launcher.toString(), "status")
                : new Program("java", "-jar", jar.toString(), "status");
        return status.with("REPLICATEDLOG_URL", String.join(",", urls))
                .with("REPLICATEDLOG_TOKEN", token)
                .with("REPLICATEDLOG_CACERT", token.isEmpty() ? "" : directory + "/init/ca.pem");
    }

    LogClient client(int node) {
        return clients.get(node);
    }

    Path data(int node) {
        return nodes.get(node).data();
    }

    String url(int node) {
        return urls.get(node);
    }

    @Override
    public int leader() {
        return IntStream.range(0, NODES)
                .filter(node -> "PRIMARY".equals(clients.get(node).cluster().getString("role")))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public List<ProcessHandle> processes(int node) {
        ProcessHandle server = ProcessHandle.of(nodes.get(node).pid()).orElseThrow();
        return List.of(server.parent().orElseThrow(), server);
    }

    @Override
    public void kill(int node) {
        nodes.get(node).kill();
    }

    @Override
    public void stop(int node) {
        nodes.get(node).stop();
    }

    @Override
    public void launch(int node) {
        nodes.get(node).launch();
    }

    @Override
    public void close() {
        Closing.all(nodes);
        Command.run("rm", "-r", directory.toString());
    }
}
