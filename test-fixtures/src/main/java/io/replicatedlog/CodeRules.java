package io.replicatedlog;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.net.http.HttpRequest;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules for the code of any module. Each module's {@code ArchitectureTest} applies them. */
public final class CodeRules {

    private static final String ROOT = "io.replicatedlog.";

    private static final ArchRule NO_THREAD_SLEEPS = noClasses()
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "a thread sleeps",
                    call -> call.getName().equals("sleep")
                            && (call.getTargetOwner().isEquivalentTo(Thread.class)
                                    || call.getTargetOwner().isEquivalentTo(TimeUnit.class))));

    /** The files of a node are read on other machines, and after its administrator has chosen another language. */
    private static final ArchRule TEXT_IS_THE_SAME_IN_EVERY_LANGUAGE = noClasses()
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "digits, letters or bytes depend on the language or encoding of the machine",
                    access -> access.getTarget() instanceof CodeUnitAccessTarget called && usesDefault(called)));

    /** This constructor can give a thread the system class loader, which does not see the application. */
    private static final ArchRule THREADS_KEEP_THEIR_CLASS_LOADER = noClasses()
            .should()
            .callConstructor(Thread.class, ThreadGroup.class, Runnable.class, String.class, long.class, boolean.class);

    private static final ArchRule NAMES_DESCRIBE_CLASSES =
            noClasses().should().haveNameMatching(".*(Manager|Helper|Utils?|Impl)(\\$.*)?");

    private CodeRules() {}

    /** The product's classes on the class path. */
    public static JavaClasses product() {
        return new ClassFileImporter().withImportOption(new WithoutTests()).importPackages("io.replicatedlog");
    }

    /** No class sleeps, depends on the machine's language, or fails {@link #checkThreadsAndNames}. */
    public static void checkEveryClass(JavaClasses classes) {
        NO_THREAD_SLEEPS.check(classes);
        TEXT_IS_THE_SAME_IN_EVERY_LANGUAGE.check(classes);
        checkThreadsAndNames(classes);
    }

    /** A virtual thread needs a free carrier, and a hung disk can occupy them all. Elections and replication must not depend on that. */
    public static void checkNoVirtualThreads(JavaClasses classes) {
        Set<String> starters = Set.of("ofVirtual", "startVirtualThread", "newVirtualThreadPerTaskExecutor");
        noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a virtual thread is started", access -> starters.contains(access.getName())))
                .check(classes);
    }

    /** No class drops a thread's class loader, or has a name that says nothing. */
    public static void checkThreadsAndNames(JavaClasses classes) {
        THREADS_KEEP_THEIR_CLASS_LOADER.check(classes);
        NAMES_DESCRIBE_CLASSES.check(classes);
    }

    /**
     * These classes, and all that they use, are given their clock and their randomness, so that a simulation can run them.
     *
     * @param roots without the prefix of the project, as are the exceptions
     */
    public static void checkSimulated(JavaClasses classes, Set<String> roots, Set<String> exceptions) {
        Set<String> parts = partsOf(classes, roots, exceptions);
        DescribedPredicate<JavaClass> simulated =
                DescribedPredicate.describe("can be simulated", type -> parts.contains(type.getName()));
        noClasses()
                .that(simulated)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethodWhere(DescribedPredicate.describe(
                        "the time is asked for",
                        call -> call.getName().equals("now")
                                && Stream.of(
                                                Instant.class,
                                                LocalDateTime.class,
                                                OffsetDateTime.class,
                                                ZonedDateTime.class)
                                        .anyMatch(type -> call.getTargetOwner().isEquivalentTo(type))))
                .orShould()
                .callConstructor(Date.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Clock.class)
                .check(classes);
        noClasses()
                .that(simulated)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(ThreadLocalRandom.class, java.util.Random.class, java.security.SecureRandom.class)
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .callMethod(java.util.random.RandomGenerator.class, "getDefault")
                .check(classes);
    }

    /**
     * A class and all that it uses, apart from values of other packages.
     *
     * @param root without the prefix of the project, as are the packages
     */
    public static List<JavaClass> partsIn(JavaClasses classes, String root, Set<String> packages) {
        Set<String> others = classes.stream()
                .filter(type -> type.getName().startsWith(ROOT) && !isIn(type, packages::contains))
                .map(type -> type.getName().substring(ROOT.length()))
                .collect(Collectors.toSet());
        return partsOf(classes, Set.of(root), others).stream().map(classes::get).toList();
    }

    private static Set<String> partsOf(JavaClasses classes, Set<String> roots, Set<String> exceptions) {
        Set<String> parts = new HashSet<>();
        Deque<JavaClass> next = new ArrayDeque<>();
        roots.stream().map(name -> classes.get(ROOT + name)).forEach(next::push);
        while (!next.isEmpty()) {
            JavaClass part = next.pop();
            String outermost = part.getName().replaceAll("[$].*", "");
            boolean isOurs = outermost.startsWith(ROOT) && !exceptions.contains(outermost.substring(ROOT.length()));
            if (isOurs && parts.add(part.getName())) {
                part.getDirectDependenciesFromSelf().forEach(dependency -> next.push(dependency.getTargetClass()));
            }
        }
        return parts;
    }

    /**
     * Each package of a module has a row and a description, and uses only the packages of its row. Maven decides about other modules.
     *
     * @param sources the module's folder of main sources, below the root of the project
     * @param rows such as {@code streams: reading time}, each after the packages that it uses. The root package is {@code .}
     */
    public static void checkPackages(JavaClasses classes, String sources, String rows) throws IOException {
        Map<String, List<String>> allowed = new LinkedHashMap<>();
        for (String row : rows.lines().toList()) {
            List<String> names = List.of(row.strip().split(":? +|:$"));
            List<String> used = names.subList(1, names.size());
            assertThat(allowed.keySet())
                    .as("the packages before " + names.get(0))
                    .containsAll(used);
            allowed.put(names.get(0), used);
        }
        assertThat(describedPackages(sources).stream().map(CodeRules::rowOf).distinct())
                .containsExactlyInAnyOrderElementsOf(allowed.keySet());
        allowed.forEach((name, used) -> noClasses()
                .that(DescribedPredicate.describe("are in " + name, type -> isIn(type, name::equals)))
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are not in " + used,
                        type -> isIn(
                                type,
                                other -> allowed.containsKey(other) && !other.equals(name) && !used.contains(other))))
                .check(classes));
    }

    private static boolean isIn(JavaClass type, Predicate<String> row) {
        return type.getName().startsWith(ROOT) && row.test(rowOf(type.getPackageName()));
    }

    private static String rowOf(String packageName) {
        return packageName.startsWith(ROOT)
                ? packageName.substring(ROOT.length()).split("\\.")[0]
                : ".";
    }

    private static Set<String> describedPackages(String sources) throws IOException {
        Set<String> packages = packagesIn(sources);
        assertThat(packages)
                .allSatisfy(name -> assertThat(
                                ProjectRoot.resolve(sources + "/" + name.replace('.', '/') + "/package-info.java"))
                        .content()
                        .startsWith("/**"));
        return packages;
    }

    /** @param sources a folder of sources, below the root of the project */
    public static Set<String> packagesIn(String sources) throws IOException {
        Path root = ProjectRoot.resolve(sources);
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .map(file -> root.relativize(file.getParent()).toString().replace(File.separatorChar, '.'))
                    .collect(Collectors.toSet());
        }
    }

    /** Returns whether an overload takes a locale or charset. */
    private static boolean usesDefault(CodeUnitAccessTarget called) {
        Class<?> owner = called.getOwner().getName().startsWith("java.")
                ? called.getOwner().reflect()
                : Object.class;
        if (owner == Files.class || owner == HttpRequest.BodyPublishers.class) { // UTF-8 by default
            return false;
        }
        if (owner == Charset.class) { // the overload of forName takes a fallback
            return false;
        }
        if (owner == String.class && called.getName().equals("formatted")) { // has no such overload
            return true;
        }
        List<String> given =
                called.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        Stream<? extends Executable> others = called.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)
                ? Stream.of(owner.getConstructors())
                : Stream.of(owner.getMethods())
                        .filter(method -> method.getName().equals(called.getName()));
        return others.map(other -> List.of(other.getParameterTypes()))
                .filter(types -> types.contains(Locale.class) || types.contains(Charset.class))
                .anyMatch(types -> given.equals(types.stream()
                        .filter(type -> type != Locale.class && type != Charset.class)
                        .map(Class::getName)
                        .toList()));
    }
}
