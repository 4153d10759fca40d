package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service of {@code examples/services}, with a database server of its own. Its role has the grants of the manual. */
final class ExampleService implements AutoCloseable {
    private static final String LIBERTY =
            Path.of("target/liberty/wlp").toAbsolutePath().toString();
    private static final String JAVA = System.getProperty("java.home") + "/bin/java";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final String name;
    final Postgres postgres = new Postgres();
    final Db db;
    private final String table;
    private final String health;
    private final int port = LibertyCluster.freePort();

    /** {@code null} while the service is stopped. */
    private Program program;

    ExampleService(String name, String table, String health) throws IOException {
        this.name = name;
        this.table = table;
        this.health = health;
        db = newDatabase();
        postgres.administer("CREATE ROLE service LOGIN PASSWORD '" + Postgres.PASSWORD + "'");
        db.sql("GRANT SELECT, INSERT ON " + table + " TO service");
        grantAsFor("a service");
    }

    private Db newDatabase() throws IOException {
        Db created = postgres.newDatabase();
        created.sql(Files.readString(Path.of("examples/services", name, "schema.sql")));
        created.sql(new Schema("outbox", "outbox").script());
        created.sql(new Schema("mirror", "history").script());
        return created;
    }

    /** Runs the first grant in a row of the manual's table. */
    void grantAsFor(String who) throws IOException {
        Matcher row = Pattern.compile(Pattern.quote("| " + who + " | `") + "(GRANT.*?)`")
                .matcher(Files.readString(Path.of("docs/operate/outbox-and-mirror.md")));
        assertThat(row.find()).as(who).isTrue();
        db.sql(row.group(1).replace("orders", "history") + " TO service");
    }

    /** Builds a copy, and runs its tests together with those in {@code system-tests/programs}. */
    Path build(Path folder, Path repository, String... options) throws IOException {
        Path parent = Files.createTempDirectory(folder, name);
        new Program("cp", "-r", "examples/services/" + name, parent.toString()).output();
        if (Files.exists(Path.of("system-tests/programs", name))) {
            Program.copy(name, parent);
        }
        Program maven = new Program(Stream.concat(
                        Stream.of("mvn", "-B", "-ntp", "verify", "-Dmaven.repo.local=" + repository),
                        Stream.of(options))
                .toArray(String[]::new));
        assertThat(on(maven, newDatabase(), "app")
                        .in(parent.resolve(name))
                        .with("WLP_HOME", LIBERTY)
                        .with(
                                "REPLICATEDLOG_JAR",
                                Path.of("target/replicated-log.jar")
                                        .toAbsolutePath()
                                        .toString())
                        .output())
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\n");
        return parent.resolve(name);
    }

    private Program on(Program command, Db database, String user) {
        return command.with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
                .with("PORT", "" + port)
                .with("DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + postgres.port + "/" + database.name)
                .with("PGUSER", user)
                .with("PGPASSWORD", Postgres.PASSWORD);
    }

    void start(Path built, SecuredCluster cluster, Map<String, String> settings) throws IOException {
        String token = cluster.tokens.named(
                name,
                "log-reader:order-*",
                "log-writer:order-*",
                "log-reader:outbox:" + name,
                "log-writer:outbox:" + name,
                "log-consumer:" + name.replace("orders", "history"));
        Program command = switch (name) {
            case "orders" ->
                new Program(LIBERTY + "/bin/server", "run", name).with("WLP_USER_DIR", built + "/target/usr");
            case "billing" -> new Program(JAVA, "-jar", "target/quarkus-app/quarkus-run.jar");
            default -> new Program(JAVA, "-jar", "target/shipping.jar");
        };
        on(command, db, "service")
                .in(built)
                .with(
                        "REPLICATEDLOG_CLIENT_NODES",
                        cluster.members.stream().map(SecuredCluster.Member::url).collect(Collectors.joining(",")))
                .with("REPLICATEDLOG_CLIENT_CA_FILE", cluster.stores.directory() + "/authority.pem")
                .with(
                        "REPLICATEDLOG_CLIENT_TOKEN_FILE",
                        Files.writeString(built.resolve("token"), token).toString());
        settings.forEach(command::with);
        program = command.start();
    }

    Program program() {
        return program;
    }

    /** Sends SIGTERM, and keeps the output in {@code target}. */
    void stop() throws IOException {
        try (Program running = program) {
            program = null;
            running.terminate();
            running.awaitStatus();
            Files.writeString(Path.of("target", "service-" + name + ".log"), running.printed());
        }
    }

    List<String> rows() {
        return db.sql("SELECT id FROM " + table);
    }

    String health() {
        return call("GET", health);
    }

    /** Returns the status and the body, or the failure. */
    String call(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, BodyPublishers.noBody())
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString())
                .thenApply(answer -> answer.statusCode() + " " + answer.body())
                .exceptionally(Throwable::toString)
                .join();
    }

    @Override
    public void close() throws IOException {
        try (postgres) {
            if (program != null) {
                stop();
            }
        }
    }
}
