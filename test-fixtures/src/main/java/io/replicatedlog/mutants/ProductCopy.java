package io.replicatedlog.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.replicatedlog.ProjectRoot;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * A second copy of the project's classes in this process, with some source files replaced. The libraries are shared, so
 * they are loaded and optimized only once.
 */
public final class ProductCopy extends URLClassLoader {

    private static final String PROJECT = "io.replicatedlog.";
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Tests capture the lines of loggers, which all copies share. So only one test runs at a time. */
    private static final Object TESTS = new Object();

    /** Mutants also name tests of the store, which are not on the class path. */
    private static final Path STORE_TESTS = ProjectRoot.resolve("store/src/test/java");

    private final Path directory;

    private ProductCopy(List<URL> places, Path directory) {
        super(places.toArray(URL[]::new), ProductCopy.class.getClassLoader());
        this.directory = directory;
    }

    /**
     * @param changed source files that replace those of the project; only these are compiled
     * @param directory receives their classes
     */
    public static ProductCopy with(List<Path> changed, Path directory) throws IOException {
        if (!changed.isEmpty()) {
            compile(changed, directory);
        }
        List<URL> places = new ArrayList<>(List.of(directory.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator)) {
            places.add(Path.of(entry).toUri().toURL());
        }
        return new ProductCopy(places, directory);
    }

    private static void compile(List<Path> sources, Path directory) {
        List<String> options = new ArrayList<>(List.of(
                "-nowarn",
                "-proc:none",
                "-d",
                directory.toString(),
                "-cp",
                CLASS_PATH,
                "-sourcepath",
                STORE_TESTS.toString()));
        sources.forEach(source -> options.add(source.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options.toArray(String[]::new)))
                .as("the result of the compiler")
                .isZero();
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PROJECT)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    /**
     * Runs one test, and returns its first failure.
     *
     * @param test such as {@code log.InMemoryLogTest#shouldTrim}
     * @param limit a run that takes longer has failed
     */
    Optional<Throwable> test(String test, Duration limit) throws ClassNotFoundException {
        String[] name = test.split("#");
        Path ofStore = STORE_TESTS.resolve((PROJECT + name[0]).replace('.', '/') + ".java");
        synchronized (this) {
            if (Files.exists(ofStore) && findResource((PROJECT + name[0]).replace('.', '/') + ".class") == null) {
                compile(List.of(ofStore), directory);
            }
        }
        PostDiscoveryFilter byName = found -> FilterResult.includedIf(found.getSource()
                .filter(source -> source instanceof MethodSource method && name[1].equals(method.getMethodName()))
                .isPresent());
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        synchronized (TESTS) {
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectClass(loadClass(PROJECT + name[0])))
                                    .filters(EngineFilter.includeEngines("junit-jupiter"), byName)
                                    .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                                    .configurationParameter(
                                            "junit.jupiter.execution.timeout.default", limit.toSeconds() + "s")
                                    .configurationParameter(
                                            "junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD")
                                    .build(),
                            results);
        }
        assertThat(results.getSummary().getTestsStartedCount())
                .as("runs of %s", test)
                .isPositive();
        return results.getSummary().getFailures().stream().findFirst().map(failure -> failure.getException());
    }
}
