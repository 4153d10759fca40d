package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A service of {@code examples/services}, with a database server of its own. Its role has the grants of the manual. */
final class ExampleService implements AutoCloseable {
    static final Path LOGS = Path.of("target/services").toAbsolutePath();

    private static final String LIBERTY =
            Path.of("target/liberty/wlp").toAbsolutePath().toString();
    private static final String JAVA = System.getProperty("java.home") + "/bin/java";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final String name;
    final Postgres postgres = new Postgres();
    final Db db;

    /** The folder that {@code system-tests/programs/faults} watches. */
    final Path faults;

    private final String table;
    private final String health;
    private final int port = LibertyCluster.freePort();

    /** The running instances, oldest first. Requests go to the first. */
    private final Deque<Instance> instances = new ArrayDeque<>();

    private int started;

    private record Instance(Program program, Path log) {}

    ExampleService(String name, String table, String health, Path folder) throws IOException {
        this.name = name;
        this.table = table;
        this.faults = Files.createDirectory(folder.resolve("faults-" + name));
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
        created.sql(new Schema("inbox", "inbox").script());
        return created;
    }

    /** Runs the grants in a row of the manual's table, except those for erasing. */
    void grantAsFor(String who) throws IOException {
        Matcher row = Pattern.compile(Pattern.quote("| " + who + " | `") + "(GRANT.*?)`(?! and|GRANT)")
                .matcher(Files.readString(Path.of("docs/operate/outbox-and-mirror.md")));
        assertThat(row.find()).as(who).isTrue();
        for (String grant : row.group(1).split("` and `")) {
            db.sql(grant.replace("orders", "history") + " TO service");
        }
    }

    /** Gives a build the variables that the service's own tests need. */
    Program onNewDatabase(Program build) throws IOException {
        return on(build, newDatabase(), "app").with("WLP_HOME", LIBERTY);
    }

    private Program on(Program command, Db database, String user) {
        return command.with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
                .with("PORT", "" + (instances.isEmpty() ? port : LibertyCluster.freePort()))
                .with("FAULTS", faults.toString())
                .with("DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + postgres.port + "/" + database.name)
                .with("PGUSER", user)
                .with("PGPASSWORD", Postgres.PASSWORD);
    }

    /** Starts an instance, beside any that are running. */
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
        started++;
        instances.add(new Instance(command.start(), LOGS.resolve(name + "-" + started + ".log")));
    }

    Program program() {
        return instances.getFirst().program();
    }

    /** Sends a signal, such as STOP or CONT, to the first instance. */
    void signal(String signal) {
        Command.run("kill", "-" + signal, "" + program().handle().pid());
    }

    /** Sends SIGTERM to the newest instance. */
    void stop() throws IOException {
        Program newest = instances.getLast().program();
        newest.terminate();
        newest.awaitStatus();
        saveLogs();
        instances.removeLast().program().close();
    }

    void saveLogs() throws IOException {
        for (Instance instance : instances) {
            Files.writeString(instance.log(), instance.program().printed());
        }
    }

    /** Returns the order of each row. */
    List<String> rows() {
        return db.sql("SELECT " + ("orders".equals(name) ? "id" : "order_id") + " FROM " + table);
    }

    String health() {
        return call("GET", health);
    }

    /** Returns the status and the body, or the failure. */
    String call(String method, String path) {
        return call(method, path, Map.of());
    }

    String call(String method, String path, Map<String, String> headers) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        headers.forEach(builder::header);
        HttpRequest request = builder.timeout(Duration.ofSeconds(30))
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
            saveLogs();
        } finally {
            Closing.all(instances.stream().map(Instance::program).toList());
        }
    }
}
