package io.replicatedlog.client;

/** Erasures as a feed delivers them, for the tests of other packages. */
public final class ErasureEntries {

    private ErasureEntries() {}

    public static FeedEvent.Entry ofStream(long offset, String stream) {
        return of(offset, "{\"streams\":\"" + stream + "\"}");
    }

    public static FeedEvent.Entry ofEntry(long offset, long erased) {
        return of(offset, "{\"offset\":" + erased + "}");
    }

    private static FeedEvent.Entry of(long offset, String selection) {
        return new ReadDetails("", false, true)
                .attachTo(new FeedEvent.Entry("log", offset, 1, 0, "log:erasures", selection));
    }
}
