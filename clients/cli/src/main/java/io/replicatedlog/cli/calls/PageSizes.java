package io.replicatedlog.cli.calls;

import io.replicatedlog.client.FeedPage;

/** The numbers of entries that a command asks for, page after page. */
public final class PageSizes {

    public static final int FIRST_PAGE_ENTRIES = 100;
    private static final int MAX_PAGE_ENTRIES = 10_000;
    private static final long PAGE_CHARS = 4L * 1024 * 1024;

    private PageSizes() {}

    /** Keeps pages of long messages small. */
    public static int limitAfter(FeedPage page) {
        long chars = page.entries().stream()
                .mapToLong(entry -> entry.message().length())
                .sum();
        return page.entries().isEmpty()
                ? FIRST_PAGE_ENTRIES
                : (int) Math.min(
                        MAX_PAGE_ENTRIES, 1 + PAGE_CHARS * page.entries().size() / (chars + 1));
    }
}
