package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.net.URLEncoder;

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

    /**
     * @param streams a name, or a prefix and an asterisk
     * @throws IllegalArgumentException if it is neither
     */
    static Selection of(String streams) {
        NameOrPrefix chosen = NameOrPrefix.require(streams);
        return chosen.isPrefix()
                ? new Selection(WHOLE_LOG.streams + "prefix=" + chosen.start() + "&", "", "", false)
                : new Selection("/api/v1/streams/" + streams + "?", "", "", true);
    }

    String path() {
        return streams + shown;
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
}
