package io.replicatedlog.client;

import java.io.IOException;
import java.util.concurrent.Flow;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.annotations.AfterClass;
import org.testng.annotations.BeforeClass;

/** The publishers of the client pass the compatibility tests of Reactive Streams, which need TestNG. */
public class ReactiveStreamsTest extends FlowPublisherVerification<FeedEvent> {

    private static final long TIMEOUT_MS = 2_000;

    /** The time in which no further signal may arrive. */
    private static final long SILENCE_MS = 50;

    private static final long COLLECTED_MS = 10_000;

    private HttpNode node;
    private LogClient log;

    public ReactiveStreamsTest() {
        super(new TestEnvironment(TIMEOUT_MS, SILENCE_MS), COLLECTED_MS);
    }

    @BeforeClass
    public void startNode() throws IOException {
        node = new HttpNode();
        node.answer(
                "/api/v1/entries",
                exchange -> HttpNode.sendEntries(exchange, HttpNode.from(exchange), Long.MAX_VALUE)); // without end
        log = LogClient.of(node.url());
    }

    @AfterClass
    public void stopNode() {
        log.close();
        node.close();
    }

    @Override
    public Flow.Publisher<FeedEvent> createFlowPublisher(long elements) {
        return log.feed().follow(Bookmark.START);
    }

    /** Returns no publisher: the client connects only when the subscriber requests events. */
    @Override
    public Flow.Publisher<FeedEvent> createFailedFlowPublisher() {
        return null;
    }

    /** The log has no end. */
    @Override
    public long maxElementsFromPublisher() {
        return publisherUnableToSignalOnComplete();
    }
}
