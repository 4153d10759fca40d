package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.OutsidePrograms;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** The bill of materials that the build writes, and the third-party notices in the jar. */
@OutsidePrograms
class BillOfMaterialsIT {

    private static final Path BILL = Path.of("target", "replicated-log.cdx.json");

    @Test
    void shouldListEveryConfiguredFeatureOfTheRuntime() throws Exception {
        List<String> named = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Path.of("src", "main", "liberty", "config"), "*.xml")) {
            for (Path file : files) {
                elements(file, "feature").forEach(feature -> named.add(feature.getTextContent()));
            }
        }

        List<String> listed = components("io.openliberty.features");

        assertThat(listed).hasSizeGreaterThan(10).containsExactlyInAnyOrderElementsOf(named);
        assertThat(components("io.openliberty")).containsExactly("openliberty-runtime");
    }

    @Test
    void shouldListTheLibrariesOfTheServerButNoApiThatItLacks() throws Exception {
        assertThat(components("org.rocksdb")).containsExactly("rocksdbjni");
        assertThat(components("jakarta.faces")).isEmpty();
    }

    @Test
    void shouldKeepTheLicenceAndTheNoticesOfTheRuntime() throws Exception {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of("target", "replicated-log.jar"))) {
            assertThat(jar.getPath("wlp/LICENSE")).content(ISO_8859_1).contains("Eclipse Public License");
            assertThat(jar.getPath("wlp/NOTICES")).isNotEmptyFile();
        }
    }

    @Test
    void shouldListTheLibrariesOfTheCommandsOnce() throws Exception {
        assertThat(components("org.bouncycastle")).contains("bcpkix-jdk18on", "bcprov-jdk18on");
        assertThat(components("info.picocli")).containsExactly("picocli");
        assertThat(components("com.nimbusds")).containsExactly("nimbus-jose-jwt");
    }

    @Test
    void shouldIdentifyTheRuntimeAndTheCodeInsideLibrariesForScanners() throws Exception {
        assertThat(listed("components"))
                .extracting(component -> component.getString("cpe", ""))
                .anyMatch(cpe -> cpe.matches("cpe:2.3:a:ibm:websphere_application_server_liberty:[\\d.]+(:\\*){7}"))
                .anyMatch(cpe -> cpe.matches("cpe:2.3:a:zlib:zlib:[\\d.]+(:\\*){7}"));
        assertThat(listed("components"))
                .extracting(component -> component.getString("purl"))
                .doesNotHaveDuplicates()
                .anyMatch(purl -> purl.matches("pkg:maven/com.google.code.gson/gson@[\\d.]+"));
    }

    @Test
    void shouldHaveEveryComponentButTheServerAsADependencyOfAnother() throws Exception {
        List<String> components = listed("components").stream()
                .map(component -> component.getString("bom-ref"))
                .toList();

        assertThat(listed("dependencies"))
                .flatMap(node -> node.getOrDefault("dependsOn", JsonValue.EMPTY_JSON_ARRAY)
                        .asJsonArray()
                        .getValuesAs(JsonString::getString))
                .hasSameElementsAs(components);
    }

    @Test
    void shouldHaveTheLicencesOfAllPartsInOneFile() throws Exception {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of("target", "replicated-log.jar"))) {
            assertThat(jar.getPath("THIRD-PARTY-NOTICES.txt"))
                    .content(UTF_8)
                    .contains(
                            "Legion of the Bouncy Castle",
                            "Notices for Jakarta JSON Processing",
                            "Notices for Eclipse Parsson",
                            "For Zstandard software",
                            "Copyright 2008 Google Inc.",
                            "Leon Sorokin",
                            "(EPL-2.0), https://github.com/OpenLiberty/open-liberty",
                            "NOTICES AND INFORMATION FOR Open Liberty");
        }
    }

    private static List<String> components(String group) throws Exception {
        return listed("components").stream()
                .filter(component -> group.equals(component.getString("group", "")))
                .map(component -> component.getString("name"))
                .toList();
    }

    private static List<JsonObject> listed(String field) throws IOException {
        try (JsonReader reader = Json.createReader(Files.newInputStream(BILL))) {
            return reader.readObject().getJsonArray(field).getValuesAs(JsonObject.class);
        }
    }

    private static List<Element> elements(Path file, String name) throws Exception {
        try (var content = Files.newInputStream(file)) {
            NodeList found = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(content)
                    .getElementsByTagName(name);
            List<Element> elements = new ArrayList<>();
            for (int i = 0; i < found.getLength(); i++) {
                elements.add((Element) found.item(i));
            }
            return elements;
        }
    }
}
