package adapter;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs packages of this test as applications on the Liberty in {@code WLP_HOME}, with the example's libraries. */
final class LibertyServer implements AutoCloseable {
    static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path user = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "liberty");
    private final Path folder = user.resolve("servers/defaultServer");
    private final StringBuilder xml = new StringBuilder();
    private Process process;

    LibertyServer(String features, String resources) throws IOException {
        xml.append("""
                <featureManager><platform>jakartaee-11.0</platform><platform>microProfile-7.1</platform>%s</featureManager>
                <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${PORT}" httpsPort="-1" onError="FAIL"/>
                """.formatted(features.replaceAll("\\w+", "<feature>$0</feature>")))
                .append(resources);
    }

    /** @param files the content of {@code META-INF} */
    void deploy(String name, String classes, Map<String, String> files) throws IOException {
        Path application = folder.resolve("apps/" + name + ".war/WEB-INF");
        copy(Path.of("target/orders/WEB-INF/lib"), application.resolve("lib"));
        copy(Path.of("target/test-classes", classes), application.resolve("classes/" + classes));
        Path meta = Files.createDirectories(application.resolve("classes/META-INF"));
        for (var file : files.entrySet()) {
            Files.writeString(meta.resolve(file.getKey()), file.getValue());
        }
        xml.append("<webApplication location='%s.war'><classloader apiTypeVisibility='+third-party'/></webApplication>"
                .formatted(name));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.newDirectoryStream(from)) {
            for (Path file : files) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    void start(String logUrl) throws IOException {
        Files.writeString(folder.resolve("server.xml"), "<server>" + xml + "</server>");
        ProcessBuilder liberty = new ProcessBuilder(System.getenv("WLP_HOME") + "/bin/server", "run");
        liberty.environment().putAll(Map.of("WLP_USER_DIR", user.toString(), "LOG_URL", logUrl));
        process = liberty.redirectErrorStream(true)
                .redirectOutput(user.resolve("output").toFile())
                .start();
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> call("GET", "/health/ready").startsWith("{\"status\":\"UP\""));
    }

    String output() throws IOException {
        return Files.readString(user.resolve("output"));
    }

    String call(String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + System.getenv("PORT") + path))
                .timeout(Duration.ofMinutes(1))
                .header("traceparent", "00-" + TRACE + "-b7ad6b7169203331-01")
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, 1, TimeUnit.MINUTES)
                    .join()
                    .destroyForcibly();
        }
    }
}
