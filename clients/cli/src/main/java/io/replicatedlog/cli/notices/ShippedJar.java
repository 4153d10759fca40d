package io.replicatedlog.cli.notices;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A third-party library in Maven's local repository, whose folders name its artifact and version. */
record ShippedJar(Path file) {

    private static final Pattern LICENCE_OR_NOTICE =
            Pattern.compile("(.*/)?([\\w-]+-)?(LICENSE|NOTICE)(\\.md|\\.txt)?");

    /** Leaves out this project's modules. */
    static List<ShippedJar> of(String classPath) {
        return Stream.of(classPath.strip().split(File.pathSeparator))
                .map(Path::of)
                .filter(file -> Files.isRegularFile(file)
                        && !file.getFileName().toString().startsWith("replicated-log"))
                .map(ShippedJar::new)
                .toList();
    }

    String artifact() {
        return file.getName(file.getNameCount() - 3).toString();
    }

    String version() {
        return file.getName(file.getNameCount() - 2).toString();
    }

    /** Returns the content of its licence and notice files. */
    List<String> texts() throws IOException {
        List<String> texts = new ArrayList<>();
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (LICENCE_OR_NOTICE.matcher(entry.getName()).matches()) {
                    try (InputStream content = jar.getInputStream(entry)) {
                        texts.add(new String(content.readAllBytes(), UTF_8));
                    }
                }
            }
        }
        return texts;
    }
}
