package io.replicatedlog.client;

import java.util.List;

/**
 * Entries of a {@link Feed}, the newest first.
 *
 * @param next the place before which {@link Feed#readBefore} continues
 * @param hasMore whether older entries may follow. A page of a prefix or a filter can be empty, and still have more
 * @param trimmed true if the page has reached the start of the log, and the feed has lost older entries or may have
 * @param erased true if erased entries are left out
 */
public record NewestPage(
        List<FeedEvent.Entry> entries, Bookmark next, boolean hasMore, boolean trimmed, boolean erased) {}
