package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.OutsidePrograms;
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

    private static final Path BILL = Path.of("target", "replicated-log.cdx.xml");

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
        assertThat(elements(BILL, "cpe"))
                .extracting(Element::getTextContent)
                .anyMatch(cpe -> cpe.matches("cpe:2.3:a:ibm:websphere_application_server_liberty:[\\d.]+(:\\*){7}"))
                .anyMatch(cpe -> cpe.matches("cpe:2.3:a:zlib:zlib:[\\d.]+(:\\*){7}"));
        assertThat(elements(BILL, "purl"))
                .extracting(Element::getTextContent)
                .doesNotHaveDuplicates()
                .anyMatch(purl -> purl.matches("pkg:maven/com.google.code.gson/gson@[\\d.]+"));
    }

    @Test
    void shouldHaveEveryComponentButTheServerAsADependencyOfAnother() throws Exception {
        List<String> components = elements(BILL, "component").stream()
                .map(component -> component.getAttribute("bom-ref"))
                .filter(reference -> !reference.isEmpty() && !reference.endsWith("?type=war"))
                .toList();

        assertThat(elements(BILL, "dependency"))
                .filteredOn(edge -> "dependency".equals(edge.getParentNode().getNodeName()))
                .extracting(edge -> edge.getAttribute("ref"))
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
        return elements(BILL, "component").stream()
                .filter(component -> group.equals(text(component, "group")))
                .map(component -> text(component, "name"))
                .toList();
    }

    private static String text(Element component, String name) {
        NodeList found = component.getElementsByTagName(name);
        return found.getLength() == 0 ? "" : found.item(0).getTextContent();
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
