package io.replicatedlog.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the manual of the last release shows, one fact a line. Each line must still be true, unless a {@link Break} excuses it, and
 * additions are allowed. Lines like {@code A requires B} work the other way round: nothing that the release had may get a new one.
 */
public final class ReleasedList {

    private static final String REQUIRES = " requires ";

    private ReleasedList() {}

    /**
     * Compares the list with the present code. While the release {@linkplain Release#isBeingRecorded is being recorded}, writes it first.
     *
     * @param name of the file
     * @param present the present facts, in any order
     * @param isShown chooses the facts that belong in the list, usually by asking the {@link Manual}
     */
    public static void assertStillThere(String name, Collection<String> present, Predicate<String> isShown) {
        if (Release.last().isBeingRecorded()) {
            write(file(name), shown(present, isShown));
        }
        List<String> problems = problems(name, lines(name), Set.copyOf(present), Break.ofLastRelease());
        if (!problems.isEmpty()) {
            throw new AssertionError("Programs may depend on " + file(name) + ":\n  " + String.join("\n  ", problems)
                    + "\nKeep what the release had, or give the reason for the break in " + Break.file());
        }
    }

    /** The lines of a list that the present code need not keep. */
    public static List<String> excused(String name) {
        List<Break> breaks = breaksOf(name, Break.ofLastRelease());
        return lines(name).stream().filter(line -> isExcused(line, breaks)).toList();
    }

    static Path file(String name) {
        return Release.last().file("lists").resolve(name);
    }

    private static List<String> lines(String name) {
        return Text.of(file(name)).lines().toList();
    }

    /** A requirement stays with its subject, because it would count as new if the list lacked it. */
    static List<String> shown(Collection<String> present, Predicate<String> isShown) {
        return new TreeSet<>(present)
                .stream().filter(line -> isShown.test(subject(line))).toList();
    }

    private static void write(Path list, List<String> lines) {
        try {
            Files.createDirectories(list.getParent());
            Files.write(list, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<String> problems(String name, List<String> released, Set<String> present, List<Break> allBreaks) {
        if (released.isEmpty()) {
            return List.of("the list is empty");
        }
        List<String> broken = Stream.concat(
                        released.stream().filter(line -> !line.contains(REQUIRES) && !present.contains(line)),
                        present.stream().filter(line -> released.contains(subject(line)) && !released.contains(line)))
                .sorted()
                .toList();
        List<Break> breaks = breaksOf(name, allBreaks);
        return Stream.concat(
                        broken.stream()
                                .filter(line -> !isExcused(line, breaks))
                                .map(line -> (line.contains(REQUIRES) ? "new: " : "missing: ") + line),
                        breaks.stream()
                                .filter(intended -> broken.stream().noneMatch(intended::excuses))
                                .map(intended -> "this break excuses nothing: " + intended.lines()))
                .toList();
    }

    private static List<Break> breaksOf(String name, List<Break> all) {
        return all.stream().filter(intended -> intended.lists().contains(name)).toList();
    }

    private static boolean isExcused(String line, List<Break> breaks) {
        return breaks.stream().anyMatch(intended -> intended.excuses(line));
    }

    private static String subject(String line) {
        return line.split(REQUIRES, 2)[0];
    }
}
