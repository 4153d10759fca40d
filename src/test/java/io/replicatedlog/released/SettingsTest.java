package io.replicatedlog.released;

import static java.util.stream.Collectors.toCollection;

import io.replicatedlog.client.cdi.LogClientProducer;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;

/** Every property and variable of the last release is still read; {@code NodeConfigReaderTest} checks the allowed values. */
class SettingsTest {

    /** Settings that make the application read additional properties. */
    private static final List<Map<String, String>> CONFIGURATIONS = List.of(
            Map.of(),
            Map.of("replicatedlog.storage", "memory"),
            Map.of("replicatedlog.nodes", "http://one:8080", "replicatedlog.advertised-url", "http://one:8080"),
            Map.of("TLS", "on", "replicatedlog.tls", "on"));

    private static final Pattern OF_THE_SERVER =
            Pattern.compile("<variable name=\"((?:replicatedlog|otel)\\.[^\"]+)|\\$\\{(?:env\\.)?([A-Z][A-Z_]+)");
    private static final Pattern OF_A_SCRIPT = Pattern.compile("\\$\\{?([A-Z][A-Z_]+)\\b");
    private static final Set<String> OF_BASH = Set.of(
            "BASH",
            "BASH_COMMAND",
            "BASH_REMATCH",
            "BASH_SOURCE",
            "EPOCHREALTIME",
            "HOME",
            "PATH",
            "PWD",
            "RANDOM",
            "SECONDS");

    @Test
    void shouldStillReadEveryPropertyOfANode() {
        Set<String> withThoseOfTheServer =
                found(OF_THE_SERVER, Stream.of(Path.of("src/main/liberty/config/server.xml")));
        withThoseOfTheServer.addAll(propertiesOfANode());

        ReleasedList.assertStillThere("node-properties.txt", withThoseOfTheServer);
    }

    private static Set<String> propertiesOfANode() {
        Set<String> read = new TreeSet<>();
        for (Map<String, String> configuration : CONFIGURATIONS) {
            NodeConfigReader reader = new NodeConfigReader(
                    property -> {
                        read.add(property);
                        return Optional.ofNullable(configuration.get(property));
                    },
                    1 << 30,
                    type -> configuration.containsKey("TLS") && type.contains(".ssl."));
            reader.read();
            reader.obsolete();
        }
        return read;
    }

    @Test
    void shouldStillReadEveryPropertyOfTheClient() throws Exception {
        Set<String> read = new TreeSet<>();
        Object config = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Config.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getPropertyNames")) {
                        return List.of();
                    }
                    String name = (String) arguments[0];
                    read.add(name);
                    return Optional.of("http://one:8080").filter(any -> name.endsWith(".nodes"));
                });
        LogClientProducer producer = new LogClientProducer();
        for (Field field : LogClientProducer.class.getDeclaredFields()) {
            if (field.getType() == Config.class) {
                field.setAccessible(true);
                field.set(producer, config);
            }
        }
        call(producer, PostConstruct.class);
        call(producer, PreDestroy.class);

        ReleasedList.assertStillThere("client-properties.txt", read);
    }

    private static void call(Object bean, Class<? extends Annotation> annotation)
            throws IllegalAccessException, InvocationTargetException {
        for (Method method : bean.getClass().getDeclaredMethods()) {
            if (method.isAnnotationPresent(annotation)) {
                method.setAccessible(true);
                method.invoke(bean);
            }
        }
    }

    @Test
    void shouldStillHaveEveryVariableOfTheServer() throws IOException {
        ReleasedList.assertStillThere(
                "server-variables.txt", found(OF_THE_SERVER, files(Path.of("src/main/liberty/config"))));
    }

    @Test
    void shouldStillReadEveryVariableInTheScripts() throws IOException {
        Stream<Path> scripts = Stream.of(
                        Stream.of("cluster", "lab", "compose.yaml", "compose.tls.yaml", "compose.playground.yaml")
                                .map(Path::of),
                        files(Path.of("scripts")),
                        Stream.of(Path.of("src/main/liberty/config/launch.sh")),
                        files(Path.of("container")))
                .flatMap(some -> some);
        Set<String> variables = found(OF_A_SCRIPT, scripts);
        variables.removeAll(OF_BASH);
        // The scripts pass their environment on to the node.
        propertiesOfANode()
                .forEach(name -> variables.add(name.toUpperCase(Locale.ROOT).replaceAll("\\W", "_")));

        ReleasedList.assertStillThere("script-variables.txt", variables);
    }

    private static Stream<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList().stream();
        }
    }

    private static Set<String> found(Pattern pattern, Stream<Path> files) {
        return files.flatMap(file -> pattern.matcher(Text.of(file)).results())
                .map(name -> name.group(1) == null ? name.group(2) : name.group(1))
                .collect(toCollection(TreeSet::new));
    }
}
