package io.replicatedlog.client.consumer;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ProjectRoot;
import io.replicatedlog.consumers.PositionChanges;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.LongStream;

/** A fault in a copy of a class, and the invariant that must find it. White space in {@code before} does not count. */
record Mutant(String title, String invariant, Class<?> type, String before, String after) {

    private static final List<String> PACKAGES =
            List.of(ConsumerRules.class.getPackageName(), PositionChanges.class.getPackageName());

    @Override
    public String toString() {
        return title;
    }

    /** @param simulation has a static method {@code run(long seed)} */
    void assertCaughtBy(Class<?> simulation, int seeds, Path classes) throws IOException, ReflectiveOperationException {
        compile(classes);
        Method run = new MutantLoader(classes).loadClass(simulation.getName()).getDeclaredMethod("run", long.class);
        run.setAccessible(true);

        assertThat(LongStream.range(0, seeds)
                        .anyMatch(seed -> failure(run, seed).startsWith(invariant)))
                .as("a run breaks \"%s\"", invariant)
                .isTrue();
    }

    private static String failure(Method run, long seed) {
        try {
            run.invoke(null, seed);
            return "";
        } catch (InvocationTargetException e) {
            return String.valueOf(e.getCause().getMessage());
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private void compile(Path classes) throws IOException {
        String module = type.getPackageName().equals(PACKAGES.get(0)) ? "clients/java/" : "core/";
        String file = type.getName().replace('.', '/') + ".java";
        String source = Files.readString(ProjectRoot.resolve(module + "src/main/java/" + file));
        Pattern place = Pattern.compile(before.replaceAll("\\s", "")
                .chars()
                .mapToObj(character -> Pattern.quote(Character.toString(character)))
                .collect(joining("\\s*")));
        assertThat(place.matcher(source).results())
                .as("the places of %s", before)
                .hasSize(1);
        Path changed = Files.writeString(
                classes.resolve(type.getSimpleName() + ".java"),
                place.matcher(source).replaceFirst(Matcher.quoteReplacement(after)));

        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        String[] options = {
            "-proc:none",
            "-d",
            classes.toString(),
            "-implicit:none",
            "-cp",
            System.getProperty("java.class.path"),
            changed.toString()
        };
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(out, out, options))
                .as(messages::toString)
                .isZero();
    }

    /** Loads both packages of consumers anew, and prefers the classes of the mutant. */
    private static final class MutantLoader extends ClassLoader {
        private final Path classes;

        MutantLoader(Path classes) {
            super(Mutant.class.getClassLoader());
            this.classes = classes;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (PACKAGES.stream().noneMatch(own -> name.startsWith(own + "."))) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = name.replace('.', '/') + ".class";
            try (InputStream in = Files.exists(classes.resolve(file))
                    ? Files.newInputStream(classes.resolve(file))
                    : getParent().getResourceAsStream(file)) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
