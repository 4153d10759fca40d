package io.replicatedlog.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Features of the releases, one per line. All of them must still exist; additions are allowed. */
public final class ReleasedList {

    private ReleasedList() {}

    /**
     * Compares the list of each release. Writes the list of the release that {@code -Dreleased.write} names first, which is right
     * only for the source code of that release.
     *
     * @param name of the file
     * @param present the present features, in any order
     */
    public static void assertStillThere(String name, Collection<String> present) {
        assertStillThereSince(Release.BEFORE_STREAMS, name, present);
    }

    /** @param first the oldest release that has this list */
    public static void assertStillThereSince(Release first, String name, Collection<String> present) {
        first.andLater().forEach(release -> assertStillThere(release, name, present));
    }

    private static void assertStillThere(Release release, String name, Collection<String> present) {
        Path list = release.file("lists").resolve(name);
        try {
            if (release.toString().equals(System.getProperty("released.write"))) {
                Files.createDirectories(list.getParent());
                Files.write(list, new TreeSet<>(present));
            }
            List<String> missing = missing(Files.readAllLines(list), Set.copyOf(present));
            if (!missing.isEmpty()) {
                throw new AssertionError(
                        "Release " + release + " had this, and programs may depend on it (" + list + "):\n  "
                                + String.join("\n  ", missing)
                                + "\nKeep it, and mark it as deprecated if something better has taken its place.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<String> missing(List<String> released, Set<String> present) {
        if (released.isEmpty()) {
            throw new AssertionError("The list of a release is empty");
        }
        return released.stream().filter(line -> !present.contains(line)).toList();
    }
}
