package io.replicatedlog.client;

/** Erasures as a feed delivers them, for the tests of other packages. */
public final class ErasureEntries {

    private ErasureEntries() {}

    public static FeedEvent.Entry ofStream(long offset, String stream) {
        return new ReadDetails("", false, true)
                .attachTo(new FeedEvent.Entry("log", offset, 1, 0, "log:erasures", "{\"streams\":\"" + stream + "\"}"));
    }
}
