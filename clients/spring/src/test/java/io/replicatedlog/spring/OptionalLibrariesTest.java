package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.LogClient;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** A filtering class loader would not do, because the starter's own classes would still link against the libraries. */
class OptionalLibrariesTest {
    public static class Application implements Callable<Set<String>> {
        @LogListener(name = "notes", streams = "a")
        void on(String text) {}

        @Override
        public Set<String> call() {
            try (var context = new AnnotationConfigApplicationContext()) {
                context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource(
                                "test", Map.of("replicatedlog.client.nodes", "http://127.0.0.1:1")));
                context.register(Application.class, Starter.class);
                context.refresh();
                return context.getBean(LogClient.class).failedEntries().keySet();
            }
        }
    }

    @ImportAutoConfiguration(LogAutoConfiguration.class)
    static class Starter {}

    @ParameterizedTest
    @ValueSource(strings = {"spring-jdbc", "spring-jdbc|spring-tx|spring-test|micrometer-tracing|micrometer-core"})
    void shouldRunAListenerWithout(String libraries) throws Exception {
        List<URL> kept = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.matches(".*(" + libraries + ")-.*jar")) {
                kept.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (var loader = new URLClassLoader(kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThat(ClassUtils.isPresent(JdbcTemplate.class.getName(), loader))
                    .isFalse();
            var application = (Callable<?>) loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();
            assertThat(application.call()).isEqualTo(Set.of("notes"));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
