package io.replicatedlog;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which packages may use each other, what the classes of a node may depend on, and which names no class has. */
@AnalyzeClasses(packages = "io.replicatedlog", importOptions = WithoutTests.class)
class ArchitectureTest {

    private static final String ROOT = "io.replicatedlog.";

    private static final JavaClasses CLASSES =
            new ClassFileImporter().withImportOption(new WithoutTests()).importPackages("io.replicatedlog");

    /** The package that holds the others. */
    private static final String NODE = "";

    /** The packages that each package may use. Each one is listed after those that it uses. */
    private static final Map<String, List<String>> DEPENDENCIES = new LinkedHashMap<>();

    static {
        DEPENDENCIES.put("client", List.of());
        DEPENDENCIES.put("junit", List.of("client"));
        DEPENDENCIES.put("log", List.of());
        DEPENDENCIES.put("search", List.of("log"));
        DEPENDENCIES.put("identity", List.of("log"));
        DEPENDENCIES.put("calls", List.of());
        DEPENDENCIES.put("backup", List.of("identity", "log", "calls"));
        DEPENDENCIES.put("tracing", List.of());
        DEPENDENCIES.put("fatal", List.of());
        DEPENDENCIES.put("time", List.of());
        DEPENDENCIES.put("settings", List.of("log"));
        DEPENDENCIES.put("threads", List.of("time"));
        DEPENDENCIES.put("dns", List.of("threads", "time"));
        DEPENDENCIES.put("runtime", List.of("log"));
        DEPENDENCIES.put("tls", List.of("calls", "settings"));
        DEPENDENCIES.put("rules", List.of("identity", "log", "settings", "time"));
        DEPENDENCIES.put("access", List.of("rules", "runtime", "log", "settings", "time"));
        DEPENDENCIES.put("reading", List.of("search", "runtime", "log", "threads", "time"));
        DEPENDENCIES.put("streams", List.of("search", "reading", "log", "threads", "time"));
        DEPENDENCIES.put("protocol", List.of("calls", "identity", "log", "tracing", "tls", "settings"));
        DEPENDENCIES.put("channel", List.of("protocol", "identity", "log", "tracing", "threads", "settings", "time"));
        DEPENDENCIES.put("heartbeat", List.of("protocol", "identity", "runtime", "tracing", "settings", "time"));
        DEPENDENCIES.put(
                "storage", List.of("protocol", "identity", "reading", "runtime", "log", "threads", "settings", "time"));
        DEPENDENCIES.put("secondary", List.of("storage", "protocol", "identity", "reading", "log", "time"));
        DEPENDENCIES.put("idempotency", List.of("runtime", "log", "threads", "time"));
        DEPENDENCIES.put(
                "primary",
                List.of(
                        "idempotency",
                        "storage",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "streams",
                        "reading",
                        "runtime",
                        "log",
                        "tracing",
                        "threads",
                        "time"));
        DEPENDENCIES.put(
                "retention",
                List.of("primary", "storage", "protocol", "identity", "runtime", "log", "settings", "time"));
        DEPENDENCIES.put(
                "erasure",
                List.of(
                        "retention",
                        "primary",
                        "storage",
                        "identity",
                        "streams",
                        "reading",
                        "runtime",
                        "log",
                        "settings",
                        "time"));
        DEPENDENCIES.put(
                "election",
                List.of(
                        "calls",
                        "primary",
                        "secondary",
                        "storage",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "reading",
                        "runtime",
                        "log",
                        "time"));
        DEPENDENCIES.put(
                NODE,
                List.of(
                        "rules",
                        "channel",
                        "election",
                        "erasure",
                        "retention",
                        "idempotency",
                        "primary",
                        "secondary",
                        "storage",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "streams",
                        "reading",
                        "runtime",
                        "log",
                        "tracing",
                        "tls",
                        "threads",
                        "settings",
                        "time"));
        DEPENDENCIES.put("http", List.of("reading", "log", "threads", "settings", "time"));
        DEPENDENCIES.put(
                "consumers", List.of("identity", "log", "primary", "reading", "runtime", "streams", "threads", "time"));
        DEPENDENCIES.put(
                "metrics",
                List.of(
                        "rules",
                        "channel",
                        "election",
                        "primary",
                        "storage",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "streams",
                        "reading",
                        "runtime",
                        "log",
                        "consumers",
                        "tls",
                        "threads",
                        "settings",
                        "time"));
        DEPENDENCIES.put(
                "api",
                List.of(
                        "search",
                        "rules",
                        NODE,
                        "channel",
                        "access",
                        "dns",
                        "metrics",
                        "http",
                        "backup",
                        "consumers",
                        "erasure",
                        "retention",
                        "election",
                        "primary",
                        "secondary",
                        "storage",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "streams",
                        "reading",
                        "runtime",
                        "log",
                        "tracing",
                        "tls",
                        "threads",
                        "settings",
                        "time"));
        DEPENDENCIES.put(
                "lifecycle",
                List.of(
                        NODE,
                        "storage",
                        "api",
                        "access",
                        "dns",
                        "http",
                        "election",
                        "primary",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "runtime",
                        "log",
                        "tls",
                        "threads",
                        "settings",
                        "time"));
        DEPENDENCIES.put("health", List.of("rules", "election", "runtime", "storage"));
        DEPENDENCIES.put(
                "testing",
                List.of(
                        "api",
                        "http",
                        "election",
                        "primary",
                        "secondary",
                        "heartbeat",
                        "protocol",
                        "identity",
                        "runtime",
                        "threads",
                        "settings"));
    }

    /** Annotated as beans, the system's clock, a wait of less than a millisecond, and names of the platform's exceptions. */
    private static final Set<String> EXCEPTIONS = Set.of(
            "runtime.Liveness",
            "runtime.ReadOnlyMode",
            "tracing.Tracing",
            "time.Clock",
            "primary.BatchDelay",
            "protocol.Failure");

    /** The classes that a node and a client consist of. The simulation runs them with its own clock and randomness. */
    private static final Set<String> PARTS = partsOf("ReplicatedLogNode", "client.Appender", "client.Following");

    private static final DescribedPredicate<JavaClass> SIMULATED =
            DescribedPredicate.describe("can be simulated", type -> PARTS.contains(type.getName()));

    private static Set<String> partsOf(String... names) {
        Set<String> parts = new HashSet<>();
        Deque<JavaClass> next = new ArrayDeque<>();
        Stream.of(names).map(name -> CLASSES.get(ROOT + name)).forEach(next::push);
        while (!next.isEmpty()) {
            JavaClass part = next.pop();
            String outermost = part.getName().replaceAll("[$].*", "");
            boolean isOurs = outermost.startsWith(ROOT) && !EXCEPTIONS.contains(outermost.substring(ROOT.length()));
            if (isOurs && parts.add(part.getName())) {
                part.getDirectDependenciesFromSelf().forEach(dependency -> next.push(dependency.getTargetClass()));
            }
        }
        return parts;
    }

    @ParameterizedTest
    @MethodSource("packages")
    void shouldUseOnlyPackagesBelow(String name) {
        mayUse(
                        name,
                        Stream.concat(Stream.of("fatal"), DEPENDENCIES.get(name).stream())
                                .toList())
                .check(CLASSES);
    }

    static Stream<String> packages() {
        return DEPENDENCIES.keySet().stream();
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        Set<String> below = new HashSet<>();
        DEPENDENCIES.forEach((name, used) -> {
            assertThat(below).as("packages below " + name).containsAll(used);
            below.add(name);
        });
    }

    @ArchTest
    static final ArchRule EVERY_PACKAGE_IS_LISTED = classes()
            .should()
            .resideInAnyPackage(DEPENDENCIES.keySet().stream()
                    .map(ArchitectureTest::classesOf)
                    .toArray(String[]::new));

    /** With the platform's proxy in such a field, a HEAD request fails after some GET requests. A parameter has no proxy. */
    @ArchTest
    static final ArchRule A_REQUEST_IS_A_PARAMETER = noFields()
            .that()
            .areAnnotatedWith("jakarta.ws.rs.core.Context")
            .should()
            .haveRawType("jakarta.servlet.http.HttpServletRequest");

    @ArchTest
    static final ArchRule RECORDS_NEED_NO_FILES = noClasses()
            .that()
            .resideInAPackage(ROOT + "log")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT + "log.disk", ROOT + "log.segments");

    @ArchTest
    static final ArchRule A_DISK_NEEDS_NO_SEGMENTS = noClasses()
            .that()
            .resideInAPackage(ROOT + "log.disk")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(ROOT + "log.segments");

    @ArchTest
    static final ArchRule LOG_IS_PLAIN_JAVA = classes()
            .that()
            .resideInAPackage(ROOT + "log..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(ROOT + "log..", "java..");

    @ArchTest
    static final ArchRule CLIENT_INTERNALS_USE_NO_EXPORTED_CLASS = classes()
            .that()
            .resideInAPackage(ROOT + "client.internal..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(ROOT + "client.internal..", "java..", "jakarta.json..");

    @ArchTest
    static final ArchRule A_NODE_NEEDS_NO_PLATFORM = noClasses()
            .that(SIMULATED)
            .should()
            .dependOnClassesThat(resideInAnyPackage("jakarta..", "org.eclipse.microprofile..")
                    .and(not(resideInAPackage("jakarta.json.."))));

    @ArchTest
    static final ArchRule A_NODE_IS_GIVEN_ITS_CLOCK = noClasses()
            .that(SIMULATED)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethodWhere(DescribedPredicate.describe(
                    "the time is asked for",
                    call -> call.getName().equals("now")
                            && Stream.of(Instant.class, LocalDateTime.class, OffsetDateTime.class, ZonedDateTime.class)
                                    .anyMatch(type -> call.getTargetOwner().isEquivalentTo(type))))
            .orShould()
            .callConstructor(Date.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class);

    @ArchTest
    static final ArchRule A_NODE_IS_GIVEN_ITS_RANDOMNESS = noClasses()
            .that(SIMULATED)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ThreadLocalRandom.class, java.util.Random.class, java.security.SecureRandom.class)
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(java.util.UUID.class, "randomUUID")
            .orShould()
            .callMethod(java.util.random.RandomGenerator.class, "getDefault");

    @ArchTest
    static final ArchRule NO_THREAD_SLEEPS = noClasses()
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "a thread sleeps",
                    call -> call.getName().equals("sleep")
                            && (call.getTargetOwner().isEquivalentTo(Thread.class)
                                    || call.getTargetOwner().isEquivalentTo(TimeUnit.class))));

    /** The files of a node are read on other machines, and after its administrator has chosen another language. */
    @ArchTest
    static final ArchRule TEXT_IS_THE_SAME_IN_EVERY_LANGUAGE = noClasses()
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "digits, letters or bytes depend on the language or encoding of the machine",
                    access -> access.getTarget() instanceof CodeUnitAccessTarget called && usesDefault(called)));

    /** Returns whether an overload takes a locale or charset. */
    private static boolean usesDefault(CodeUnitAccessTarget called) {
        Class<?> owner = called.getOwner().getName().startsWith("java.")
                ? called.getOwner().reflect()
                : Object.class;
        if (owner == Files.class || owner == HttpRequest.BodyPublishers.class) { // UTF-8 by default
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

    @ArchTest
    static final ArchRule NAMES_DESCRIBE_CLASSES =
            noClasses().should().haveNameMatching(".*(Manager|Helper|Utils?|Impl)(\\$.*)?");

    @ParameterizedTest
    @ValueSource(strings = {"src/main/java/io", "store/src/main/java/io", "clients/java/src/main/java/io"})
    void shouldSayWhatEachPackageIsFor(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            List<Path> packages = files.filter(file -> file.toString().endsWith(".java"))
                    .map(Path::getParent)
                    .distinct()
                    .toList();

            assertThat(packages)
                    .isNotEmpty()
                    .allSatisfy(folder -> assertThat(folder.resolve("package-info.java"))
                            .content()
                            .startsWith("/**"));
        }
    }

    private static String classesOf(String name) {
        return name.equals(NODE) ? "io.replicatedlog" : ROOT + name + "..";
    }

    /** The package may use only itself and these packages of this project. */
    private static ArchRule mayUse(String name, List<String> others) {
        String[] allowed = Stream.concat(Stream.of(name), others.stream())
                .map(ArchitectureTest::classesOf)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(classesOf(name))
                .should()
                .dependOnClassesThat(resideInAPackage("io.replicatedlog..").and(not(resideInAnyPackage(allowed))))
                .as(name + " uses only itself and " + others);
    }
}
