package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the events in a text that should be JSON and is not. Brackets, quotes and line ends separate the events; each one is
 * then parsed alone, and is kept as text if that fails. Only white space and the punctuation of a batch are dropped.
 */
final class DamagedJson {

    /** Each event needs a parser of its own, and each broken one an exception. */
    static final int MAX_EVENTS = 200_000;

    /** The start of an audit list, as the API server of Kubernetes writes it. */
    private static final Pattern AUDIT_LIST = Pattern.compile(
            "\\{\"kind\":\"EventList\",\"apiVersion\":\"audit\\.k8s\\.io/\\w+\",\"metadata\":\\{},\"items\":\\[");

    private static final int AUDIT_START_BYTES = 100;
    private static final String BLANK = " \t\r";
    private static final String WHITE = BLANK + '\n';

    private final byte[] text;
    private final Events events;
    private int found;

    private DamagedJson(byte[] text, Events events) {
        this.text = text;
        this.events = events;
    }

    /** @throws BadRequestProblem if the text has more than {@link #MAX_EVENTS} events */
    static void split(byte[] text, Events events) {
        new DamagedJson(text, events).split();
    }

    private void split() {
        for (int at = skip(0, WHITE); at < text.length; at = skip(at, WHITE)) {
            Matcher audit =
                    AUDIT_LIST.matcher(new String(text, at, Math.min(AUDIT_START_BYTES, text.length - at), ISO_8859_1));
            if (audit.lookingAt()) {
                at = skip(addElements(at + audit.end()), "}");
            } else if (startsBatch(at)) {
                at = addElements(at + 1);
            } else {
                int from = at;
                at = endOfValue(from);
                add(from, at, false);
            }
        }
    }

    /** An array of objects. Other text in brackets may be the start of a log line. */
    private boolean startsBatch(int at) {
        return is(at, '[') && is(skip(at + 1, WHITE), '{');
    }

    /** @return the position after the array, or where the next one starts */
    private int addElements(int start) {
        int at = skip(start, WHITE);
        while (at < text.length && text[at] != ']' && !(text[at - 1] == '\n' && startsBatch(at))) {
            int end = endOfBrackets(at, true);
            add(at, end, true);
            at = skip(end, WHITE + ',');
        }
        return is(at, ']') ? at + 1 : at;
    }

    /** Text after a value belongs to it up to the end of the line, unless it starts an object. */
    private int endOfValue(int from) {
        int end = is(from, '{') || is(from, '[') ? endOfBrackets(from, false) : from;
        if (is(skip(end, BLANK), '{')) {
            return end;
        }
        while (end < text.length && text[end] != '\n') {
            end++;
        }
        return end;
    }

    /** A value that was cut ends with its line if a string is open, or if the next line starts an object or a batch. */
    private int endOfBrackets(int from, boolean isElement) {
        int depth = 0;
        boolean isInString = false;
        for (int at = from; at < text.length; at++) {
            byte next = text[at];
            if (next == '\n' && (isInString || depth == 0 || is(at + 1, '{') || startsBatch(at + 1))) {
                return at;
            }
            if (isInString) {
                isInString = next != '"';
                at += next == '\\' && !is(at + 1, '\n') ? 1 : 0;
            } else if (next == '"') {
                isInString = true;
            } else if (next == '{' || next == '[') {
                depth++;
            } else if (depth > 0 && (next == '}' || next == ']')) {
                if (--depth == 0) {
                    return at + 1;
                }
            } else if (isElement && depth == 0 && at > from && (next == ',' || next == ']')) {
                return at;
            }
        }
        return text.length;
    }

    private void add(int from, int end, boolean isElement) {
        if (++found > MAX_EVENTS) {
            throw new BadRequestProblem(
                    ProblemType.TOO_LARGE,
                    "A body with invalid JSON may have " + MAX_EVENTS + " events; send smaller batches");
        }
        int until = end;
        while (WHITE.indexOf(text[until - 1]) >= 0) {
            until--;
        }
        if (!JsonEvents.isOneValue(text, from, until)) {
            events.countAsText();
            events.addText(text, from, until);
        } else if (isElement) {
            events.add(text, from, until);
        } else {
            JsonEvents.split(text, from, until, events);
        }
    }

    private boolean is(int at, char wanted) {
        return at < text.length && text[at] == wanted;
    }

    private int skip(int from, String characters) {
        int at = from;
        while (at < text.length && characters.indexOf(text[at]) >= 0) {
            at++;
        }
        return at;
    }
}
