package io.replicatedlog.cli.entries;

import io.replicatedlog.search.JsonValues;
import io.replicatedlog.syntax.StreamName;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Notices input that does not have one event on each line, so that a filter would miss events. Only the first such line gets a note,
 * because the later ones mostly have the same cause. The same goes for lines that an import leaves out. Not thread-safe.
 */
public final class InputNotes {

    /** Unlike the bracket of a line such as {@code [INFO] started}. */
    private static final Pattern ARRAY = Pattern.compile("\\[\\s*+($|[{\"])");

    private final Consumer<String> notes;
    private long number;
    private boolean hasNoted;
    private boolean hasLeftOut;
    private boolean hasLeftOutRules;

    public InputNotes(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Examines the next line. */
    public void check(String line) {
        checkBeginning(line);
        if (!hasNoted && line.stripLeading().startsWith("{") && !JsonValues.isJson(line)) {
            note("begins like JSON, but is not one valid object, so --where and --fields find nothing in it."
                    + " Correct such lines; if objects span or share lines, pipe the input through: jq -c .");
        }
    }

    /** Examines the next line, of which the end may be missing. */
    public void checkBeginning(String line) {
        number++;
        if (hasNoted) {
            return;
        }
        String text = line.strip();
        if (text.startsWith("[") && (ARRAY.matcher(text).lookingAt() || number == 1 && JsonValues.isJson(text))) {
            note("begins a JSON array, but append makes an entry of each line."
                    + " For an entry of each item, pipe the input through: jq -c '.[]'");
        } else if (text.indexOf('\r') >= 0) {
            note("has a carriage return (CR) inside, which ends no entry."
                    + " If the lines of the input end with CR, pipe it through: tr '\\r' '\\n'");
        }
    }

    /** Returns whether an import omits the last line, which is of this stream, and says so once. */
    public boolean leavesOut(String stream) {
        boolean isOfRules = StreamName.RULES.equals(stream);
        if (isOfRules && !hasLeftOutRules) {
            hasLeftOutRules = true;
            notes.accept("Leaving out the entries of " + stream + ", from line " + number
                    + " on. To give this log the same rules, run rules add");
        }
        if (StreamName.isOfConsumer(stream) && !hasLeftOut) {
            hasLeftOut = true;
            notes.accept("Leaving out the positions and dead letters of consumers, from line " + number
                    + " on, because they refer to the offsets of the old log. A new consumer begins with the oldest entry;"
                    + " to choose another, run consumers rewind");
        }
        return isOfRules || StreamName.isOfConsumer(stream);
    }

    private void note(String finding) {
        hasNoted = true;
        notes.accept("Line " + number + " " + finding);
    }
}
