package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;

/**
 * The entries of a {@link Feed}, as requests name them. Each text ends where a further parameter can follow.
 *
 * @param streams the path, with the prefix and the filter
 * @param shown parameters for erased entries and erasures
 * @param paging parameters for a page that goes forwards
 * @param isStream true for one stream
 */
record Selection(String streams, String shown, String paging, boolean isStream) {

    static final Selection WHOLE_LOG = new Selection("/api/v1/entries?", "", "", false);

    private static final Pattern NAME = Pattern.compile("(?!\\.{1,2}$)[A-Za-z0-9_.~:-]{1,200}");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9_.~:-]{0,200}\\*");

    /**
     * @param streams a name, or a prefix and an asterisk
     * @throws IllegalArgumentException if it is neither
     */
    static Selection of(String streams) {
        return PREFIX.matcher(streams).matches()
                ? new Selection(WHOLE_LOG.streams + "prefix=" + streams.replace("*", "&"), "", "", false)
                : new Selection("/api/v1/streams/" + requireName(streams) + "?", "", "", true);
    }

    /** The whole log always shows everything, and older nodes would refuse the parameters. */
    String path() {
        return streams.equals(WHOLE_LOG.streams) ? streams : streams + shown;
    }

    /** @param parameter whose value is {@code show} */
    Selection showing(String parameter) {
        String pair = parameter + "=show&";
        return shown.contains(pair) ? this : new Selection(streams, shown + pair, paging, isStream);
    }

    Selection filtered(String parameter, String value) {
        String pair = parameter + "=" + URLEncoder.encode(value, UTF_8) + "&";
        return streams.contains("&" + pair) || streams.contains("?" + pair)
                ? this
                : new Selection(streams + pair, shown, paging, isStream);
    }

    /** Replaces an earlier value of the parameter. */
    Selection paged(String parameter, long value) {
        return new Selection(
                streams,
                shown,
                paging.replaceFirst(parameter + "=[0-9]+&", "") + parameter + "=" + value + "&",
                isStream);
    }

    /** @throws IllegalArgumentException if the log does not accept the name of a stream */
    static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("Invalid name of a stream \"" + name
                    + "\": expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :, but not . or .."
                    + (name.contains("*") ? "; only a prefix has a *, as its last character" : ""));
        }
        return name;
    }
}
