package io.replicatedlog;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.peers.CallTimeout;
import io.replicatedlog.protocol.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.junit.jupiter.api.Test;

/** Names of classes and methods in texts: the platform ignores a wrong one, and a call has the platform's time-out. */
class ConfiguredNamesTest {

    private static final String ROOT = "io.replicatedlog";
    private static final Path WEB_XML = Path.of("src/main/webapp/WEB-INF/web.xml");
    private static final JavaClasses OURS =
            new ClassFileImporter().withImportOption(new WithoutTests()).importPackages(ROOT);

    @Test
    void shouldConfigureEveryTimeout() {
        Set<String> wanted = OURS.stream()
                .flatMap(ours -> ours.getMethods().stream())
                .filter(method -> method.isAnnotatedWith(Timeout.class))
                .map(ConfiguredNamesTest::timeoutOf)
                .collect(toSet());

        assertThat(wanted).as("methods with @Timeout").isNotEmpty();
        assertThat(wanted).allMatch(CallTimeout::isTimeout);
        assertThat(OURS)
                .as("a whole class with @Timeout needs a name without a method")
                .noneMatch(ours -> ours.isAnnotatedWith(Timeout.class));
    }

    @Test
    void shouldRecognizeTheTimeoutOfThePlatformByItsName() {
        assertThat(Failure.isTimeout(new TimeoutException("replicate"))).isTrue();
    }

    @Test
    void shouldNameClassesThatExistInWebXml() throws IOException {
        Set<String> named = Pattern.compile("<([a-z]+-class)>\\s*(.*?)\\s*</\\1>")
                .matcher(Files.readString(WEB_XML))
                .results()
                .map(found -> found.group(2))
                .collect(toSet());

        assertThat(named).isNotEmpty().allMatch(OURS::contain);
    }

    private static String timeoutOf(JavaMethod method) {
        return method.getOwner().getName() + "/" + method.getName() + "/Timeout/value";
    }
}
