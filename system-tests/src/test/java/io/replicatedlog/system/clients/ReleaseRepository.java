package io.replicatedlog.system.clients;

import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A Maven repository with the libraries of a release of this build. It shares all other artifacts with the user's repository. */
final class ReleaseRepository {
    private ReleaseRepository() {}

    static Path install(Path folder) throws IOException {
        String version = Program.jar("--version").output().strip().split(" ")[1];
        Path release = Files.createDirectory(folder.resolve("release"));
        new Program("scripts/libraries", version, release.toString()).output();

        Path repository = folder.resolve("repository");
        Path shared =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        Files.createDirectories(repository.resolve("io/replicatedlog"));
        Files.createDirectories(shared.resolve("io/quarkus")); // keeps the largest download for the next run
        for (String level : List.of("", "io")) {
            for (Path group : list(shared.resolve(level))) {
                Path link = repository.resolve(shared.relativize(group));
                if (!Files.exists(link)) {
                    Files.createSymbolicLink(link, group);
                }
            }
        }
        String recipe = Files.readString(Path.of("docs/develop/java-frameworks.md"))
                .split("```sh\n")[1]
                .split("```")[0];
        new Program("bash", "-ec", recipe)
                .in(release)
                .with("RELEASE", release.toString())
                .with("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + repository)
                .output();
        return repository;
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
