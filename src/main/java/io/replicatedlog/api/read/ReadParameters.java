package io.replicatedlog.api.read;

import io.replicatedlog.access.Permit;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.TimeRange;
import jakarta.ws.rs.core.UriInfo;
import java.util.function.UnaryOperator;

/** The parameters of a read of any source, as the client sent them; {@code null} for one that is absent. */
record ReadParameters(
        String from,
        String limit,
        String level,
        String waitMs,
        String since,
        String until,
        String as,
        String erased,
        String erasures,
        String order) {

    static final String SINCE = "since";
    static final String UNTIL = "until";
    static final String AS = "as";
    static final String ERASED = "erased";
    static final String ERASURES = "erasures";
    static final String ORDER = "order";

    static final String LAST_EVENT_ID = "Last-Event-ID";

    static final int PAGE_ENTRIES = 1_000;

    /** Reads those of the query. */
    static ReadParameters of(UriInfo uri) {
        UnaryOperator<String> query = uri.getQueryParameters()::getFirst;
        return new ReadParameters(
                query.apply("from"),
                query.apply("limit"),
                query.apply("level"),
                query.apply("waitMs"),
                query.apply(SINCE),
                query.apply(UNTIL),
                query.apply(AS),
                query.apply(ERASED),
                query.apply(ERASURES),
                query.apply(ORDER));
    }

    /** The same parameters, starting at the end unless they say otherwise. */
    ReadParameters fromEnd() {
        return from == null && since == null
                ? new ReadParameters("end", limit, level, waitMs, null, until, as, erased, erasures, order)
                : this;
    }

    /** Returns whether messages that are JSON are answered as JSON. */
    boolean asJson() {
        if (as != null && !"json".equals(as)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"as\" must be \"json\", or absent");
        }
        return as != null;
    }

    /** The source with its erased entries and its erasures, if the client asks for them. */
    EntrySource shown(EntrySource source) {
        EntrySource entries = isShown(ERASED, erased) ? source.withErased() : source;
        if (!isShown(ERASURES, erasures)) {
            return entries;
        }
        if ("last".equals(from) || "newest".equals(order)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "erasures=show cannot be combined with from=last or order=newest");
        }
        return entries.withErasures();
    }

    private static boolean isShown(String name, String value) {
        if (value != null && !"show".equals(value)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, '"' + name + "\" must be \"show\", or absent");
        }
        return value != null;
    }

    /** Returns whether the read goes backwards. */
    boolean isNewestFirst(ReadFormat format) {
        if (order != null && !"newest".equals(order) && !"oldest".equals(order)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"order\" must be \"newest\" or \"oldest\"");
        }
        if ("newest".equals(order) && (format != ReadFormat.PAGE || waitMs != null)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "order=newest gives pages of JSON, and cannot be combined with \"waitMs\"");
        }
        return "newest".equals(order);
    }

    /** The highest offset of a read that goes backwards. After offset 0, such a read has -1 as its {@code next}. */
    long newestFrom() {
        return from == null || "end".equals(from)
                ? Long.MAX_VALUE
                : "-1".equals(from) ? -1 : Query.number("from", from, 0, 0, Query.MAX_OFFSET);
    }

    long newestLimit() {
        return Query.number("limit", limit, PAGE_ENTRIES, 1, ReadRequest.MAX_PAGE_ENTRIES);
    }

    TimeRange times() {
        if (since != null && ("end".equals(from) || "last".equals(from))
                || until != null && ("last".equals(from) || waitMs != null)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "A time cannot be combined with from=end or from=last, and \"until\" not with \"waitMs\"");
        }
        return new TimeRange(Query.timeMs(SINCE, since, Long.MIN_VALUE), Query.timeMs(UNTIL, until, Long.MAX_VALUE));
    }

    /** Validates the parameters. The wait ends with the client's token at the latest. */
    ReadRequest request(EntrySource source, ReadFormat format, long maxWaitMs, Permit permit) {
        long first = from(source, from);
        boolean isPage = format == ReadFormat.PAGE;
        long highest = isPage && source.hasGaps() ? ReadRequest.MAX_PAGE_ENTRIES : Long.MAX_VALUE;
        long most = Query.number("limit", limit, isPage ? PAGE_ENTRIES : Long.MAX_VALUE, 1, highest);
        long patience = Query.number("waitMs", waitMs, 0, 0, maxWaitMs);
        return new ReadRequest(
                first,
                format == ReadFormat.HEADERS ? 0 : most,
                isPage,
                patience == 0 ? 0 : Math.min(patience, permit.leftMs()),
                times());
    }

    /**
     * Where events start: after the last one that the client received, or at {@code from} for a new client. The event
     * of a truncation to offset 0 has the id -1.
     *
     * @param parameter counts without the header, which replacements of EventSource cannot send
     */
    long firstEvent(EntrySource source, String header, String parameter) {
        String id = header == null ? parameter : header;
        if (id == null) {
            return from(source, from);
        }
        return id.equals("-1") ? 0 : 1 + Query.number(LAST_EVENT_ID, id, 0, 0, Query.MAX_OFFSET);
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
        if (Query.isLinearizable(level)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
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
        if (level != null && Query.level(level) != ReadLevel.COMMITTED) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The \"level\" of " + allowed);
        }
    }
}
