package io.replicatedlog.released;

import static java.util.stream.Collectors.toCollection;

import io.replicatedlog.client.cdi.LogClientProducer;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Startup;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;

/** Every property and variable in the manual of the last release is still read; {@code NodeConfigReaderTest} checks the allowed values. */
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

        ReleasedList.assertStillThere("node-properties.txt", withThoseOfTheServer, Manual::showsSetting);
    }

    private static Set<String> propertiesOfANode() {
        Set<String> read = new TreeSet<>();
        for (Map<String, String> configuration : CONFIGURATIONS) {
            NodeConfigReader reader = new NodeConfigReader(
                    property -> Optional.ofNullable(configuration.get(property)),
                    1 << 30,
                    type -> configuration.containsKey("TLS") && type.contains(".ssl."));
            reader.read();
            read.addAll(reader.names());
        }
        return read;
    }

    @Test
    void shouldStillReadEveryPropertyOfTheClient() throws Exception {
        Set<String> read = new TreeSet<>();
        LogClientProducer producer = new LogClientProducer();
        inject(producer, Map.of("replicatedlog.client.nodes", "http://one:8080"), read);
        call(producer, PostConstruct.class);
        call(producer, PreDestroy.class);

        ReleasedList.assertStillThere("client-properties.txt", read, SettingsTest::isShownForServices);
    }

    /** The recorded service of {@code ReleasedServiceIT} checks that the Spring starter accepts these settings too. */
    @Test
    void shouldStillReadEverySettingOfAService() throws ReflectiveOperationException {
        Set<String> read = new TreeSet<>();
        Class<?> type = Class.forName("io.replicatedlog.client.cdi.LogLifecycle");
        Constructor<?> create = type.getDeclaredConstructor();
        Method start = type.getDeclaredMethod("start", Startup.class);
        create.setAccessible(true);
        start.setAccessible(true);
        Object lifecycle = create.newInstance();
        inject(
                lifecycle,
                Map.of(
                        "replicatedlog.outbox.name", "shop",
                        "replicatedlog.outbox.enabled", "false",
                        "replicatedlog.mirror.orders.streams", "order-*",
                        "replicatedlog.mirror.orders.enabled", "false"),
                read);

        start.invoke(lifecycle, new Startup());
        ConsumerSettings.options(ServiceSettings.of(
                        name -> {
                            read.add(name);
                            return Optional.empty();
                        },
                        List.of())
                .group("consumer.billing"));

        ReleasedList.assertStillThere("service-properties.txt", read, SettingsTest::isShownForServices);
    }

    /** The manual leaves out the prefix that several of these settings share. */
    private static boolean isShownForServices(String property) {
        return Manual.shows(property.substring(property.lastIndexOf('.') + 1));
    }

    /** Gives a bean a configuration that notes each name that is read. */
    private static void inject(Object bean, Map<String, String> values, Set<String> read)
            throws IllegalAccessException {
        Object config = Proxy.newProxyInstance(
                Config.class.getClassLoader(), new Class<?>[] {Config.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getPropertyNames")) {
                        return values.keySet();
                    }
                    String name = (String) arguments[0];
                    read.add(name);
                    return Optional.ofNullable(values.get(name));
                });
        for (Field field : bean.getClass().getDeclaredFields()) {
            if (field.getType() == Config.class) {
                field.setAccessible(true);
                field.set(bean, config);
            }
        }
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
                "server-variables.txt",
                found(OF_THE_SERVER, files(Path.of("src/main/liberty/config"))),
                Manual::showsSetting);
    }

    @Test
    void shouldStillReadEveryVariableInTheScripts() throws IOException {
        Stream<Path> scripts = Stream.of(
                        Stream.of("cluster", "lab", "compose.yaml", "compose.tls.yaml", "compose.playground.yaml")
                                .map(Path::of),
                        files(Path.of("scripts")),
                        Stream.of(Path.of("src/main/liberty/config/launch.sh")),
                        files(Path.of("distribution/container")))
                .flatMap(some -> some);
        Set<String> variables = found(OF_A_SCRIPT, scripts);
        variables.removeAll(OF_BASH);
        // The scripts pass their environment on to the node.
        propertiesOfANode().forEach(name -> variables.add(Manual.variable(name)));

        ReleasedList.assertStillThere("script-variables.txt", variables, Manual::shows);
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
