package io.replicatedlog.api.read;

import io.replicatedlog.access.Permit;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.search.Csv;
import io.replicatedlog.search.EntryColumns;
import io.replicatedlog.search.EntryFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.UriInfo;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The parameters of a read of any source, as the client sent them. */
record ReadParameters(Map<String, List<String>> query) {

    static final String SINCE = "since";
    static final String UNTIL = "until";
    static final String BEFORE = "before";
    static final String LIMIT_BYTES = "limitBytes";
    static final String AS = "as";
    static final String ERASED = "erased";
    static final String ERASURES = "erasures";
    static final String ORDER = "order";

    static final String WHERE = "where";
    static final String CONTAINS = "contains";
    static final String BY = "by";
    static final String CASE = "case";
    static final String POSITIONS = "positions";

    static final String FIELD = "field";
    static final String ZONE = "zone";
    static final String DECIMAL = "decimal";

    static final String LAST_EVENT_ID = "Last-Event-ID";

    static final int PAGE_ENTRIES = 1_000;

    private static final String FROM = "from";
    private static final String LIMIT = "limit";
    private static final String WAIT_MS = "waitMs";

    static ReadParameters of(UriInfo uri) {
        return new ReadParameters(uri.getQueryParameters());
    }

    private List<String> all(String name) {
        return query.getOrDefault(name, List.of());
    }

    /** {@code null} for a parameter that is absent. */
    private String one(String name) {
        return all(name).isEmpty() ? null : all(name).get(0);
    }

    /** Returns whether a parameter is given that allows only one value. */
    private boolean has(String name, String value) {
        if (one(name) != null && !value.equals(one(name))) {
            throw refusal('"' + name + "\" must be \"" + value + "\", or absent");
        }
        return one(name) != null;
    }

    private static BadRequestProblem refusal(String cause) {
        return new BadRequestProblem(ProblemType.BAD_REQUEST, cause);
    }

    /** {@code null} for the default. */
    String level() {
        return one("level");
    }

    /** The same parameters, starting at the end unless they say otherwise. */
    ReadParameters fromEnd() {
        Map<String, List<String>> changed = new HashMap<>(query);
        if (one(SINCE) == null) {
            changed.putIfAbsent(FROM, List.of("end"));
        }
        return new ReadParameters(changed);
    }

    /** Returns whether messages that are JSON are answered as JSON. */
    boolean asJson() {
        if (one(AS) != null && !"json".equals(one(AS))) {
            throw refusal("\"as\" must be \"json\", or absent; or \"csv\" for a read that goes forwards, and ends");
        }
        return one(AS) != null;
    }

    /** The format that the client asks for. */
    ReadFormat format(HttpHeaders headers) {
        if ("csv".equals(one(AS))) {
            return ReadFormat.CSV;
        }
        if (one(FIELD) != null || one(ZONE) != null || one(DECIMAL) != null) {
            throw refusal("\"field\", \"zone\" and \"decimal\" need as=csv");
        }
        return ReadFormat.accepted(headers);
    }

    Csv csv() {
        return has(DECIMAL, "comma") ? Csv.DECIMAL_COMMA : Csv.DECIMAL_POINT;
    }

    EntryColumns columns() {
        try {
            return new EntryColumns(all(FIELD), ZoneId.of(Objects.requireNonNullElse(one(ZONE), "UTC")));
        } catch (DateTimeException e) {
            throw refusal("\"zone\" must be a time zone, such as Europe/Berlin");
        } catch (IllegalArgumentException e) {
            throw refusal(e.getMessage());
        }
    }

    EntryFilter filter() {
        EntryFilter filter;
        try {
            filter = EntryFilter.of(all(WHERE), all(CONTAINS), Optional.ofNullable(one(BY)), has(CASE, "ignore"));
        } catch (IllegalArgumentException e) {
            throw refusal(e.getMessage());
        }
        filter = has(POSITIONS, "hide") ? filter.withoutPositions() : filter;
        if (!filter.isEmpty() && "last".equals(one(FROM))) {
            throw refusal("A filter cannot be combined with from=last; use order=newest&limit=1");
        }
        return filter;
    }

    /** The source with its erased entries and its erasures, if the client asks for them. */
    EntrySource shown(EntrySource source) {
        EntrySource entries = has(ERASED, "show") ? source.withErased() : source;
        if (!has(ERASURES, "show")) {
            return entries;
        }
        if ("last".equals(one(FROM)) || "newest".equals(one(ORDER))) {
            throw refusal("erasures=show cannot be combined with from=last or order=newest");
        }
        return entries.withErasures();
    }

    /** Returns whether the read goes backwards. */
    boolean isNewestFirst(ReadFormat format) {
        String order = one(ORDER);
        if (order != null && !"newest".equals(order) && !"oldest".equals(order)) {
            throw refusal("\"order\" must be \"newest\" or \"oldest\"");
        }
        if ("newest".equals(order) && (format != ReadFormat.PAGE || one(WAIT_MS) != null)) {
            throw refusal("order=newest gives pages of JSON, and cannot be combined with \"waitMs\"");
        }
        if (one(LIMIT_BYTES) != null && (format != ReadFormat.PAGE || "newest".equals(order))) {
            throw refusal("\"limitBytes\" is for pages of JSON that go forwards");
        }
        return "newest".equals(order);
    }

    /** The highest offset of a read that goes backwards. After offset 0, such a read has -1 as its {@code next}. */
    long newestFrom() {
        String from = one(FROM);
        return from == null || "end".equals(from)
                ? Long.MAX_VALUE
                : "-1".equals(from) ? -1 : Query.number("from", from, 0, 0, Query.MAX_OFFSET);
    }

    long newestLimit() {
        return Query.number(LIMIT, one(LIMIT), PAGE_ENTRIES, 1, ReadRequest.MAX_PAGE_ENTRIES);
    }

    TimeRange times() {
        String from = one(FROM);
        String since = one(SINCE);
        String until = one(UNTIL);
        if (since != null && ("end".equals(from) || "last".equals(from))
                || (until != null || one(BEFORE) != null) && ("last".equals(from) || one(WAIT_MS) != null)) {
            throw refusal(
                    "A time cannot be combined with from=end or from=last, and \"until\" or \"before\" not with \"waitMs\"");
        }
        return new TimeRange(
                Query.timeMs(SINCE, since, Long.MIN_VALUE),
                Query.timeMs(UNTIL, until, Long.MAX_VALUE),
                Query.number(BEFORE, one(BEFORE), Long.MAX_VALUE, 0, Query.MAX_OFFSET));
    }

    /** Validates the parameters. The wait ends with the client's token at the latest. */
    ReadRequest request(EntrySource source, ReadFormat format, long maxWaitMs, Permit permit) {
        long first = from(source, one(FROM));
        boolean isPage = format == ReadFormat.PAGE;
        long highest = isPage && source.hasGaps() ? ReadRequest.MAX_PAGE_ENTRIES : Long.MAX_VALUE;
        long most = Query.number(LIMIT, one(LIMIT), isPage ? PAGE_ENTRIES : Long.MAX_VALUE, 1, highest);
        long patience = Query.number(WAIT_MS, one(WAIT_MS), 0, 0, maxWaitMs);
        return new ReadRequest(
                first,
                format == ReadFormat.HEADERS ? 0 : most,
                isPage,
                patience == 0 ? 0 : Math.min(patience, permit.leftMs()),
                times(),
                Query.number(LIMIT_BYTES, one(LIMIT_BYTES), ReadRequest.PAGE_BYTES, 1, ReadRequest.PAGE_BYTES));
    }

    /** The offset at which an event stream starts: after the client's last event, or else at {@code from}. */
    long firstEvent(EntrySource source, Optional<EventId> last) {
        return last.map(id -> id.offset() + 1).orElseGet(() -> from(source, one(FROM)));
    }

    private static long from(EntrySource source, String from) {
        if ("last".equals(from) && source.isOneStream()) {
            return ReadRequest.NEWEST;
        }
        return "end".equals(from)
                ? ReadRequest.END
                : Query.number("from", from, ReadRequest.START, 0, Query.MAX_OFFSET);
    }

    /** Refuses a level that event streams do not have. */
    void refuseLinearizable() {
        if (Query.isLinearizable(level())) {
            throw refusal(
                    "An event stream does not support the level \"linearizable\": read a page with that level, then stream from its"
                            + " \"next\" with the level \"committed\"");
        }
    }

    /**
     * Refuses every level that shows uncommitted entries, and unknown ones.
     *
     * @param allowed completes the sentence "The level of"
     */
    static void requireCommitted(String level, String allowed) {
        if (Query.level(level) != ReadLevel.COMMITTED) {
            throw refusal("The \"level\" of " + allowed);
        }
    }
}
