package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleFinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program whose only dependency is {@code replicated-log-client}: the jar and the POM of the build. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@OutsidePrograms
@Gate
class PublishedClientIT {

    private static final String JAR = "target/replicated-log-client.jar";
    private static final Pattern LIBRARY = Pattern.compile(":(?:compile|runtime):(\\S+\\.jar)");
    private static final String PROGRAM = """
            package shop;

            import io.replicatedlog.client.LogClient;

            public class Shop {
                public static void main(String[] arguments) {
                    try (LogClient log = LogClient.of(arguments[0])) {
                        System.out.println("led by " + log.cluster().toCompletableFuture().join().getString("primary"));
                    }
                }
            }
            """;

    @TempDir
    private static Path elsewhere;

    private static HttpServer node;

    /** The client's jar, with the libraries that Maven adds to a program's class path because of the POM. */
    private static String jars;

    @BeforeAll
    static void startNode() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/api/v1/cluster", exchange -> {
            byte[] body = "{\"primary\":\"n1\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        node.start();
    }

    @AfterAll
    static void stopNode() {
        node.stop(0);
    }

    @BeforeAll
    static void resolveLibraries() throws Exception {
        Path list = elsewhere.resolve("libraries");
        Recipe.output(new ProcessBuilder(
                "mvn",
                "-Dquick", // without the modules that only the client's tests need
                "-B",
                "-f",
                "clients/java/pom.xml",
                "org.apache.maven.plugins:maven-dependency-plugin:"
                        + System.getProperty("maven-dependency-plugin.version") + ":list",
                "-DoutputAbsoluteArtifactFilename",
                "-DoutputFile=" + list));
        jars = LIBRARY.matcher(Files.readString(list))
                .results()
                .map(library -> library.group(1))
                .collect(Collectors.joining(File.pathSeparator, JAR + File.pathSeparator, ""));
    }

    @Test
    void shouldWorkOnTheClassPath() throws Exception {
        Path classes = elsewhere.resolve("classes");
        compile("-cp", jars, "-d", classes.toString(), program());

        assertThat(run("-cp", classes + File.pathSeparator + jars, "shop.Shop")).isEqualTo("led by n1");
    }

    @Test
    void shouldWorkOnTheModulePath() throws Exception {
        Path modules = elsewhere.resolve("modules");
        Path descriptor = Files.writeString(
                elsewhere.resolve("module-info.java"), "module shop { requires io.replicatedlog.client; }");
        compile("--module-path", jars, "-d", modules.toString(), descriptor.toString(), program());

        assertThat(run("--module-path", modules + File.pathSeparator + jars, "--module", "shop/shop.Shop"))
                .isEqualTo("led by n1");
    }

    /** Build tools rename jars, and Java would derive another module name from each. */
    @ParameterizedTest
    @CsvSource({
        "common, common",
        "store, store",
        "clients/connector, connector",
        "clients/junit, junit",
        "clients/postgres, postgres",
        "clients/quarkus, quarkus",
        "clients/spring, spring-boot-starter"
    })
    void shouldGiveEachOtherLibraryItsModuleName(String folder, String name, @TempDir Path renamed) throws IOException {
        Files.copy(Path.of(folder, "target", "replicated-log-" + name + ".jar"), renamed.resolve("library.jar"));

        assertThat(ModuleFinder.of(renamed).findAll())
                .extracting(module -> module.descriptor().name())
                .containsExactly("replicated.log." + name.replace('-', '.'));
    }

    @Test
    void shouldComeWithItsSources() throws IOException {
        try (FileSystem sources = FileSystems.newFileSystem(Path.of("target/replicated-log-client-sources.jar"))) {
            assertThat(sources.getPath("module-info.java")).exists();
            assertThat(sources.getPath("io/replicatedlog/client/LogClient.java"))
                    .exists();
        }
    }

    private static String program() throws IOException {
        return Files.writeString(elsewhere.resolve("Shop.java"), PROGRAM).toString();
    }

    private static void compile(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int status = ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments);
        assertThat(status).as(output.toString()).isZero();
    }

    private static String run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of(arguments));
        command.add("http://localhost:" + node.getAddress().getPort());
        return Recipe.output(new ProcessBuilder(command)).strip();
    }
}
