package io.replicatedlog.system.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleaseRepository;
import io.replicatedlog.system.fixture.SpringClassPath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Builds the contract's service. A framework gets the POM and the configuration of its example in {@code examples/services}. */
final class ContractBuilds {

    private static final String JAVA = System.getProperty("java.home") + "/bin/java";

    private final Path folder;

    /** {@code null} before the first build with Maven. */
    private ReleaseRepository repository;

    ContractBuilds(Path folder) {
        this.folder = folder;
    }

    Program commandOf(ContractAdapter adapter) throws IOException {
        return switch (adapter) {
            case JDBC, JDBC_SNAKE_CASE -> Program.java(compiled(), "contract.JdbcAdapter");
            case BOOT_3_JDBC -> Program.java(compiled(), "contract.SpringAdapter");
            case BOOT_3_JPA -> spring("boot-3").with("SPRING_PROFILES_ACTIVE", "jpa");
            case BOOT_4_JPA -> spring("boot-4").with("SPRING_PROFILES_ACTIVE", "jpa");
            case BOOT_4_JDBC ->
                spring("boot-4")
                        .with(
                                "SPRING_AUTOCONFIGURE_EXCLUDE",
                                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration")
                        .with("SPRING_DATA_JPA_REPOSITORIES_ENABLED", "false");
            case QUARKUS ->
                new Program(JAVA, "-jar", "target/quarkus-app/quarkus-run.jar")
                        .in(built("billing", "", "cdi", "quarkus"));
            case LIBERTY ->
                new Program("target/liberty/wlp/bin/server", "run", "orders")
                        .with("WLP_USER_DIR", built("orders", "", "cdi", "liberty") + "/target/usr");
        };
    }

    private Program spring(String profile) throws IOException {
        return new Program(JAVA, "-jar", "target/shipping.jar").in(built("shipping", profile, "spring", "spring-jpa"));
    }

    private String compiled() throws IOException {
        Path project = folder.resolve("compiled");
        String libraries = String.join(File.pathSeparator, SpringClassPath.of("HikariCP|slf4j-api"));
        if (!Files.exists(project)) {
            copyParts(project, "core", "spring", "jdbc");
            try (Stream<Path> sources = Files.list(project.resolve("src/main/java/contract"))) {
                String[] arguments = Stream.concat(
                                Stream.of("-proc:none", "-parameters", "-cp", libraries, "-d", project.toString()),
                                sources.map(Path::toString))
                        .toArray(String[]::new);
                assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
                        .isZero();
            }
        }
        return project + File.pathSeparator + libraries;
    }

    private Path built(String example, String profile, String... parts) throws IOException {
        Path project = folder.resolve(example + profile);
        if (!Files.exists(project)) {
            if (repository == null) {
                repository = new ReleaseRepository(folder, Path.of("docs/develop/java-client.md"));
            }
            new Program("cp", "-r", "examples/services/" + example, project.toString()).output();
            new Program(
                            "rm",
                            "-rf",
                            "target",
                            "src/test",
                            "src/main/java",
                            "src/main/resources/META-INF/microprofile-config.properties")
                    .in(project)
                    .output();
            copyParts(project, "core", "jpa");
            copyParts(project, parts);
            repository
                    .maven(("-q package -Dmaven.test.skip" + (profile.isEmpty() ? "" : " -P" + profile)).split(" "))
                    .in(project)
                    .output();
        }
        return project;
    }

    private static void copyParts(Path project, String... parts) throws IOException {
        for (String part : parts) {
            Program.copy("contract/" + part + "/src", Files.createDirectories(project));
        }
    }
}
