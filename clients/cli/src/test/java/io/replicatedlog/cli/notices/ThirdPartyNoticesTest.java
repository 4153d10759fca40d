package io.replicatedlog.cli.notices;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThirdPartyNoticesTest {

    private static final String BARE = "artifact='bare' name='Bare' licence='MIT' source='https://bare.example'";

    @TempDir
    private Path folder;

    private final List<String> classPath = new ArrayList<>();

    @Test
    void shouldNameEachPartWithItsSourceAndPrintEachTextOnce() throws IOException {
        ship("bare", "1.0", "bare/LicenseCheck.class");
        ship("full", "2.0", "META-INF/LICENSE.md", "META-INF/NOTICE", "META-INF/Inner-LICENSE");
        ship("replicated-log-store", "0.10.0");

        String notices = generate(
                "<library " + BARE + " text='mit.txt'/>"
                        + "<library artifact='full' version='2.0' name='Full' licence='EPL-2.0' source='https://full.example'>"
                        + "<part name='Native' version='3.1' licence='MIT' text='mit.txt' source='https://native.example'/></library>");

        assertThat(notices)
                .contains(
                        "Bare 1.0 (MIT), https://bare.example\n",
                        "Full 2.0 (EPL-2.0), https://full.example\n    contains Native 3.1 (MIT), https://native.example\n",
                        "Open Liberty 26.1 (EPL-2.0), https://github.com/OpenLiberty/open-liberty\n",
                        "=\nBare\nNative\n=",
                        "© META-INF/LICENSE.md",
                        "© META-INF/NOTICE",
                        "© META-INF/Inner-LICENSE",
                        "the runtime's licence",
                        "the runtime's notices")
                .containsOnlyOnce("the text of MIT")
                .doesNotContain("LicenseCheck", "store");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``| bare is shipped, but has no entry",
                "<library BARE/>| Bare has no licence file in its jar",
                "<library BARE text='absent.txt'/>| absent.txt",
                "<library artifact='bare' name='Bare' source='x' text='mit.txt'/>| \"Bare\" has no licence",
                "<library BARE text='mit.txt' version='1.0'><part name='Inner' licence='MIT' source='x'/></library>| Inner has no licence file",
                "<library BARE text='mit.txt' version='0.9'><part name='Inner' licence='MIT' source='x' text='mit.txt'/></library>| bare is now at 1.0",
                "<library BARE text='mit.txt'/><library artifact='gone' name='Gone' licence='MIT' source='x'/>| gone is not shipped"
            })
    void shouldFailIfTheListDoesNotCoverWhatIsShipped(String entries, String problem) throws IOException {
        ship("bare", "1.0");

        assertThatThrownBy(() -> generate(entries.replace("BARE", BARE))).hasMessageContaining(problem);
        assertThat(folder.resolve("notices.txt")).doesNotExist();
    }

    private void ship(String artifact, String version, String... files) throws IOException {
        Path jar = Files.createDirectories(folder.resolve(artifact).resolve(version))
                .resolve(artifact + "-" + version + ".jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (String file : files) {
                zip.putNextEntry(new ZipEntry(file));
                zip.write(("© " + file).getBytes(UTF_8));
            }
        }
        classPath.add(jar.toString());
    }

    private String generate(String entries) throws IOException {
        write("mit.txt", "the text of MIT");
        write("LICENSE", "the runtime's licence");
        write("NOTICES", "the runtime's notices");
        Path notices = folder.resolve("notices.txt");
        ThirdPartyNotices.main(new String[] {
            notices.toString(),
            write("libraries.xml", "<libraries>" + entries + "</libraries>"),
            folder.toString(),
            "26.1",
            write("class-path", String.join(File.pathSeparator, classPath))
        });
        return Files.readString(notices);
    }

    private String write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content).toString();
    }
}
