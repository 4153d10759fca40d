package io.replicatedlog.api.admin;

import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.consumers.ConsumerPosition;
import io.replicatedlog.consumers.PositionChanges;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The bodies of the requests that change a consumer. Each method throws a {@link BadRequestProblem} for a wrong one. */
final class ConsumerBodies {

    static final String START = "start";
    static final String END = "end";

    private static final String OFFSET = "offset";
    private static final String OFFSETS = "offsets";
    private static final String BEFORE = "before";
    private static final String TO = "to";
    private static final String SINCE = "since";
    private static final String STREAMS = "streams";
    private static final String RESTORE = "restore";
    private static final String DRY_RUN = "dryRun";
    private static final String FORCE = "force";

    private ConsumerBodies() {}

    /**
     * Some failed entries.
     *
     * @param offsets empty for all
     * @param before only records below this offset count among all
     */
    record Chosen(Set<Long> offsets, long before) {}

    /**
     * A new position.
     *
     * @param to an offset, {@link #START} or {@link #END}; empty if a time or {@code restore} is given
     * @param restore the offset at which an earlier position is stored
     * @param isForced whether the start or a time may lie among trimmed entries
     */
    record Target(
            Optional<String> to,
            long sinceMs,
            Optional<Long> restore,
            Optional<String> streams,
            boolean isForced,
            boolean isDryRun) {}

    static long offset(byte[] body) {
        Map<String, Long> found = new HashMap<>();
        JsonBody.parse(body, (name, value, parser) -> found.put(known(name, OFFSET), offset(name, value, parser)));
        return Optional.ofNullable(found.get(OFFSET))
                .orElseThrow(() -> wrong("Send {\"offset\":N}, the offset of the entry to set aside"));
    }

    /** @param mayHaveEnd true if the body may have {@code before} */
    static Chosen chosen(byte[] body, boolean mayHaveEnd) {
        Set<Long> offsets = new TreeSet<>();
        Map<String, Long> end = new HashMap<>();
        JsonBody.parse(body, (name, value, parser) -> {
            if (OFFSETS.equals(mayHaveEnd ? known(name, OFFSETS, BEFORE) : known(name, OFFSETS))) {
                readOffsets(value, parser, offsets);
            } else {
                end.put(name, offset(name, value, parser));
            }
        });
        if (!offsets.isEmpty() && !end.isEmpty()) {
            throw wrong("Send either \"offsets\" or \"before\"");
        }
        return new Chosen(offsets, end.getOrDefault(BEFORE, Long.MAX_VALUE));
    }

    /** An empty list is refused: a script whose search has found nothing must not get all entries. */
    private static void readOffsets(Event first, JsonParser parser, Set<Long> offsets) {
        String rule = "\"offsets\" must be a list of 1 to " + PositionChanges.MAX_LISTED
                + " offsets; send {} for all failed entries";
        for (Event next = first == Event.START_ARRAY ? parser.next() : Event.END_ARRAY;
                next != Event.END_ARRAY;
                next = parser.next()) {
            offsets.add(offset(OFFSETS, next, parser));
            if (offsets.size() > PositionChanges.MAX_LISTED) {
                throw wrong(rule);
            }
        }
        if (offsets.isEmpty()) {
            throw wrong(rule);
        }
    }

    static Target target(byte[] body, ConsumerName consumer) {
        Map<String, String> found = new HashMap<>();
        JsonBody.parse(
                body,
                (name, value, parser) -> found.put(
                        known(name, TO, SINCE, RESTORE, STREAMS, FORCE, DRY_RUN),
                        switch (name) {
                            case FORCE, DRY_RUN -> Boolean.toString(JsonBody.isTrue(name, value));
                            case RESTORE -> Long.toString(offset(name, value, parser));
                            case TO ->
                                value == Event.VALUE_STRING
                                                && List.of(START, END).contains(parser.getString())
                                        ? parser.getString()
                                        : Long.toString(offset(name, value, parser));
                            default -> text(name, value, parser);
                        }));
        if (found.containsKey(RESTORE)) {
            if (Stream.of(TO, SINCE, STREAMS).anyMatch(found::containsKey)) {
                throw wrong("Send \"restore\" without \"to\", \"since\" and \"streams\"");
            }
        } else if (found.containsKey(TO) == found.containsKey(SINCE)) {
            throw wrong("Send either \"to\", with an offset, \"start\" or \"end\", or \"since\", with a time");
        }
        Optional<String> streams = Optional.ofNullable(found.get(STREAMS));
        if (streams.filter(given -> !StreamPattern.of(given).isValid()
                        || List.of(consumer.positions(), consumer.failed()).contains(given))
                .isPresent()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "\"streams\" must be a name, or a prefix with * behind it, and not a stream of the consumer itself; a name has "
                            + StreamName.ALLOWED);
        }
        return new Target(
                Optional.ofNullable(found.get(TO)),
                Query.timeMs(SINCE, found.get(SINCE), 0),
                Optional.ofNullable(found.get(RESTORE)).map(Long::valueOf),
                streams,
                Boolean.parseBoolean(found.get(FORCE)),
                Boolean.parseBoolean(found.get(DRY_RUN)));
    }

    /** The errors of an instance, by the offsets of their entries. */
    static Map<Long, String> errors(byte[] body) {
        Map<Long, String> errors = new HashMap<>();
        JsonBody.parse(body, (name, value, parser) -> {
            if (!name.matches("[0-9]{1,18}") || errors.size() == ConsumerPosition.MAX_FAILING) {
                throw wrong("Send up to " + ConsumerPosition.MAX_FAILING
                        + " errors by their offsets, as in {\"17\":\"no account\"}");
            }
            errors.put(Long.parseLong(name), text(name, value, parser));
        });
        return errors;
    }

    private static String known(String name, String... members) {
        if (!List.of(members).contains(name)) {
            throw BadRequestProblem.unread(name, "the body has only \"" + String.join("\", \"", members) + '"');
        }
        return name;
    }

    private static long offset(String name, Event value, JsonParser parser) {
        long offset = JsonBody.number(value, parser, Query.MAX_OFFSET);
        if (offset < 0) {
            throw wrong("An offset in \"" + name + "\" must be a whole number of at least 0");
        }
        return offset;
    }

    private static String text(String name, Event value, JsonParser parser) {
        if (value != Event.VALUE_STRING) {
            throw wrong('"' + name + "\" must be a JSON string");
        }
        return parser.getString();
    }

    private static BadRequestProblem wrong(String why) {
        return new BadRequestProblem(ProblemType.BAD_REQUEST, why);
    }
}
