package io.replicatedlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.SynchronizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One lock, one class: a reader finds everything that a monitor guards in one file. A class may synchronize on itself,
 * on its nested classes, and on an object that it creates itself and that is of no other top-level class of the project.
 */
class MonitorsTest {

    @Test
    void shouldLockNoMonitorOfAnotherClass() throws IOException {
        List<Path> sources = sources();
        Set<String> classes = sources.stream().map(MonitorsTest::className).collect(toSet());

        assertThat(classes).contains("PrimaryLog", "LogClient");
        assertThat(foreignMonitors(sources, classes)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            this        |                                                    | true
            Sample.this |                                                    | true
            lock        | Object lock = new Object();                        | true
            this.lock   | Object lock; Sample() { lock = new Object(); }     | true
            inner       | class Inner {} Inner inner;                        | true
            other       | Other other;                                       | false
            other       | Other other = new Other();                         | false
            other.lock  | Other other; Object lock = new Object();           | false
            lock        | Object lock; Sample(Object given) { lock = given; } | false
            Other.class |                                                    | false
            """)
    void shouldRecognizeTheOwnerOfAMonitor(String monitor, String members, boolean isOwn, @TempDir Path directory)
            throws IOException {
        Path source = Files.writeString(
                directory.resolve("Sample.java"),
                "class Sample { void run() { synchronized (" + monitor + ") {} } " + (members == null ? "" : members)
                        + " }");

        assertThat(foreignMonitors(List.of(source), Set.of("Sample", "Other"))).hasSize(isOwn ? 0 : 1);
    }

    private static List<Path> sources() throws IOException {
        List<Path> roots =
                new ArrayList<>(List.of(Path.of("src/main"), Path.of("core/src/main"), Path.of("store/src/main")));
        try (Stream<Path> modules = Files.list(Path.of("clients"))) {
            modules.map(module -> module.resolve("src/main"))
                    .filter(Files::isDirectory)
                    .forEach(roots::add);
        }
        List<Path> sources = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }

    private static String className(Path source) {
        return source.getFileName().toString().replace(".java", "");
    }

    /** @param classes the simple names of the project's top-level classes */
    private static List<String> foreignMonitors(List<Path> sources, Set<String> classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> found = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree file : task.parse()) {
                Monitors monitors = new Monitors(classes);
                monitors.scan(file, null);
                monitors.foreign()
                        .forEach(monitor -> found.add(file.getSourceFile().getName() + " locks " + monitor));
            }
        }
        return found;
    }

    /** Collects the monitors of one file, and the names that the file owns. Compares names, without their scopes. */
    private static final class Monitors extends TreeScanner<Void, Void> {

        private final Set<String> classes;
        private final Set<String> ownClasses = new HashSet<>();
        private final List<VariableTree> variables = new ArrayList<>();
        private final Set<String> owned = new HashSet<>(Set.of("this"));
        private final List<String> locked = new ArrayList<>();

        Monitors(Set<String> classes) {
            this.classes = classes;
        }

        Stream<String> foreign() {
            variables.stream()
                    .filter(variable -> variable.getType() != null && ownClasses.contains(name(variable.getType())))
                    .forEach(variable -> owned.add(variable.getName().toString()));
            return locked.stream().filter(monitor -> !owned.contains(monitor));
        }

        @Override
        public Void visitClass(ClassTree type, Void unused) {
            String name = type.getSimpleName().toString();
            ownClasses.add(name);
            owned.addAll(List.of(name + ".this", name + ".class"));
            return super.visitClass(type, unused);
        }

        @Override
        public Void visitVariable(VariableTree variable, Void unused) {
            variables.add(variable);
            assigned(variable.getName().toString(), variable.getInitializer());
            return super.visitVariable(variable, unused);
        }

        @Override
        public Void visitAssignment(AssignmentTree assignment, Void unused) {
            assigned(name(assignment.getVariable()), assignment.getExpression());
            return super.visitAssignment(assignment, unused);
        }

        @Override
        public Void visitSynchronized(SynchronizedTree block, Void unused) {
            locked.add(name(block.getExpression()));
            return super.visitSynchronized(block, unused);
        }

        private void assigned(String variable, Tree value) {
            if (value instanceof NewClassTree created && !classes.contains(name(created.getIdentifier()))) {
                owned.add(variable);
            }
        }

        /** The source text without outer parentheses, type arguments and a leading {@code this}. */
        private static String name(Tree tree) {
            return tree.toString().replaceAll("^\\((.*)\\)$", "$1").replaceAll("^this\\.|<.*>", "");
        }
    }
}
