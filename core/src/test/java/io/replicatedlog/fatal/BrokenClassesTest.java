package io.replicatedlog.fatal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which errors end a node, and that no code decides that by itself. */
class BrokenClassesTest {

    private static final Pattern CATCH =
            Pattern.compile("(?ms)^( *)} catch \\([^)]*\\b(?:Error|Throwable) e\\) \\{(.*?)^\\1}");

    private final List<LinkageError> found = new CopyOnWriteArrayList<>();

    private static final class NeverInitialized {
        static final int VALUE = Integer.parseInt("not a number");
    }

    @BeforeEach
    void listen() {
        BrokenClasses.whenFound(found::add);
    }

    @AfterEach
    void stopListening() {
        BrokenClasses.whenFound(broken -> {});
    }

    @Test
    void shouldFindAClassThatFailedToInitializeAtEachUse() {
        for (int use = 0; use < 2; use++) {
            BrokenClasses.check(
                    catchThrowable(() -> assertThat(NeverInitialized.VALUE).isZero()));
        }

        assertThat(found).hasExactlyElementsOfTypes(ExceptionInInitializerError.class, NoClassDefFoundError.class);
    }

    @Test
    void shouldFindAShippedClassThatFailedToLoad() {
        BrokenClasses.check(
                new CompletionException(new IOException(new NoClassDefFoundError("io/replicatedlog/Gone"))));
        CompletableFuture.completedFuture(1).whenComplete(BrokenClasses.checked((one, failure) -> {
            throw new NoClassDefFoundError("com/fasterxml/jackson/core/JsonParser");
        }));

        assertThat(found)
                .extracting(Throwable::getMessage)
                .containsExactly("io/replicatedlog/Gone", "com/fasterxml/jackson/core/JsonParser");
    }

    @Test
    void shouldFindAClassThatTheServerCannotRead() {
        LinkageError unreadable = new ClassFormatError("Could not read class");
        unreadable.setStackTrace(
                new StackTraceElement[] {new StackTraceElement("com.ibm.Loader", "findClass", null, 1)});

        BrokenClasses.check(unreadable);

        assertThat(found).containsExactly(unreadable);
    }

    @Test
    void shouldSurviveErrorsThatARequestCanCause() {
        LinkageError ofLibrary = new ExceptionInInitializerError();
        ofLibrary.setStackTrace(
                new StackTraceElement[] {new StackTraceElement("org.library.Parser", "parse", null, 1)});
        Exception circular = new Exception();
        circular.initCause(new Exception(circular));

        Stream.of(
                        new NoClassDefFoundError("org/optional/Dependency"),
                        ofLibrary,
                        new StackOverflowError(),
                        new OutOfMemoryError("unable to create native thread"),
                        new UnsatisfiedLinkError(),
                        circular,
                        null)
                .forEach(BrokenClasses::check);

        assertThat(found).isEmpty();
    }

    @Test
    void shouldCheckOrRethrowEveryCaughtError() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files =
                Stream.concat(Files.walk(Path.of("core/src/main/java")), Files.walk(Path.of("src/main/java")))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(Files.readString(file));
            }
        }

        assertThat(CATCH.matcher(sources).results().map(block -> block.group(2).strip()))
                .isNotEmpty()
                .allMatch(block -> block.contains("BrokenClasses.check(e)") || block.endsWith("throw e;"));
    }
}
