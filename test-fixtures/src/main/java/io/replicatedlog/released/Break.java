package io.replicatedlog.released;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An intended break of the last release's lists: a line of its {@code breaks.txt}, whose header describes the fields.
 *
 * @param step text that the upgrade step in the changelog contains
 */
record Break(List<String> lists, Pattern lines, String step) {

    private static final Pattern ACTION_NEEDED = Pattern.compile("(?ms)^### Action needed$(.*?)(?=^#{1,3} |\\z)");

    static Path file() {
        return Release.last().file("breaks.txt");
    }

    static List<Break> ofLastRelease() {
        return parse(Text.of(file()));
    }

    static List<Break> parse(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Break::parseLine)
                .toList();
    }

    private static Break parseLine(String line) {
        List<String> fields =
                Stream.of(line.split(" \\| ", -1)).map(String::strip).toList();
        if (fields.size() != 4 || fields.contains("")) {
            throw new AssertionError("A break needs lists, a pattern, a name and a reason: " + line);
        }
        return new Break(List.of(fields.get(0).split(" *, *")), Pattern.compile(fields.get(1)), fields.get(2));
    }

    boolean excuses(String line) {
        return lines.matcher(line).find();
    }

    /** @param version that of the broken release. Its own section and the older ones cannot announce the break */
    boolean hasStepIn(String changelog, String version) {
        Matcher newest = ACTION_NEEDED.matcher(changelog.split("(?m)^## " + Pattern.quote(version) + "$")[0]);
        return newest.find() && newest.group(1).contains(step);
    }
}
