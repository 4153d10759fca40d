package io.replicatedlog.cli.notices;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * An entry of {@code distribution/src/third-party/libraries.xml}: a library, or another project's code inside it.
 *
 * @param version empty if the entry has none
 * @param text the name of the file with the licence; empty if the library's jar contains it
 */
record ListedCode(String name, String version, String licence, String source, String text, List<ListedCode> parts) {

    /** Returns the libraries by artifact id. */
    static Map<String, ListedCode> read(Path list) throws IOException {
        Element root;
        try {
            root = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(list.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("Cannot read " + list, e);
        }
        Map<String, ListedCode> libraries = new LinkedHashMap<>();
        for (Element library : children(root, "library")) {
            libraries.put(required(library, "artifact"), of(library));
        }
        return libraries;
    }

    private static ListedCode of(Element entry) {
        return new ListedCode(
                required(entry, "name"),
                entry.getAttribute("version"),
                required(entry, "licence"),
                required(entry, "source"),
                entry.getAttribute("text"),
                children(entry, "part").stream().map(ListedCode::of).toList());
    }

    private static String required(Element entry, String attribute) {
        if (!entry.hasAttribute(attribute)) {
            throw new IllegalStateException("The entry \"" + entry.getAttribute("name") + "\" has no " + attribute);
        }
        return entry.getAttribute(attribute);
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList found = parent.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> (Element) found.item(i))
                .toList();
    }
}
