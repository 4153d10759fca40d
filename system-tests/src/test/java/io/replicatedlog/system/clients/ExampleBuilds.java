package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleaseRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Builds copies of {@code examples/services}, and runs their tests together with those in {@code system-tests/programs}.
 *
 * <p>{@code -Dservices.builds=FOLDER} keeps and reuses successful builds. They contain the libraries of their time, so delete a build's
 * subfolder after a change that concerns it.
 */
final class ExampleBuilds {
    private final Path folder;
    private final ReleaseRepository repository;

    ExampleBuilds(Path temporary) throws IOException {
        folder = Path.of(System.getProperty("services.builds", temporary.toString()))
                .toAbsolutePath();
        repository = new ReleaseRepository(temporary, Path.of("docs/develop/java-client.md"));
    }

    Path build(String label, ExampleService service, String... options) throws IOException {
        Path parent = Files.createDirectories(folder.resolve(label));
        Path project = parent.resolve(service.name);
        Path passed = project.resolve("passed");
        if (Files.exists(passed)) {
            return project;
        }
        new Program("rm", "-rf", project.toString()).output();
        new Program("cp", "-r", "examples/services/" + service.name, parent.toString()).output();
        if (Files.exists(Path.of("system-tests/programs", service.name))) {
            Program.copy(service.name, parent);
        }
        addDependencies(project);
        if (!"orders".equals(service.name)) {
            addFaults(project, service.name);
        }
        Path log = ExampleService.LOGS.resolve("build-" + label + ".log");
        Program maven = repository.maven(Stream.concat(Stream.of("verify", "-l", log.toString()), Stream.of(options))
                .toArray(String[]::new));
        try {
            service.onNewDatabase(maven).in(project).output();
        } catch (AssertionError e) {
            throw new AssertionError("The build failed; see " + log, e);
        }
        assertThat(Files.readString(log))
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\n")
                .doesNotContainPattern("Could not validate integrity of download from file:");
        Files.createFile(passed);
        return project;
    }

    private static void addDependencies(Path project) throws IOException {
        Path extra = project.resolve("dependencies.xml");
        if (Files.exists(extra)) {
            String dependencies = Files.readString(extra).split("</?dependencies>")[1];
            edit(project.resolve("pom.xml"), "\n  </dependencies>", Matcher.quoteReplacement(dependencies) + "$0");
        }
    }

    private static void addFaults(Path project, String name) throws IOException {
        Path sources = project.resolve("src/main/java");
        Program.copy("faults", sources);
        Path handler =
                sources.resolve(name + "/" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + ".java");
        edit(handler, " due\\)", "$0 throws java.io.IOException, InterruptedException");
        edit(handler, "outbox\\.append.*;", "$0 faults.Faults.afterWrites(due.order());");
    }

    private static void edit(Path file, String pattern, String replacement) throws IOException {
        String text = Files.readString(file);
        assertThat(text).containsPattern(pattern);
        Files.writeString(file, text.replaceFirst(pattern, replacement));
    }
}
