package io.replicatedlog.client;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedEvent.Trimmed;
import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.events.PageConnection;
import io.replicatedlog.client.internal.http.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Followers behind a proxy that passes an answer on only when it is complete, which a stream of events never is. */
class BufferingProxyTest {

    private static final String LOG = "log-1";

    private final ScriptedNodes nodes = new ScriptedNodes(2);
    private final LogClient client =
            new LogClient(null, new LogReader(nodes.nodes(), nodes::completions, 60_000), null);
    private final LogLines log = new LogLines(Following.class);
    private final List<Object> events = new ArrayList<>();

    @AfterEach
    void closeLog() {
        log.close();
    }

    /** Returns the next request that the proxy answers. */
    private Sent read(String query) {
        Sent sent = nodes.awaitNext();
        while (sent.events() != null) {
            sent = nodes.awaitNext();
        }
        assertThat(sent.request().path()).contains(query);
        return sent;
    }

    private static void page(Sent read, String logId, long epoch, long next, long committed, long... offsets) {
        String entries = LongStream.of(offsets)
                .mapToObj(offset ->
                        "{\"offset\":" + offset + ",\"epoch\":" + epoch + ",\"timestamp\":9,\"message\":\"m\"}")
                .collect(joining(","));
        String page =
                "{\"entries\":[" + entries + "],\"next\":" + next + ",\"start\":0,\"committed\":" + committed + "}";
        read.reply().complete(new Reply(200, 0, logId, page));
    }

    private static Entry entry(long offset, long epoch) {
        return new Entry(LOG, offset, epoch, 9, "", "m");
    }

    @Test
    void shouldFollowWithWaitingReadsAndSaySo() {
        client.feed().follow(new Bookmark(LOG, 5), events::add);

        page(read("/entries?from=5&level=committed&waitMs=0"), LOG, 1, 7, 7, 5, 6);
        Sent idle = read("from=7&level=committed&waitMs=5000");
        nodes.advance(PageConnection.WAIT_MS);
        page(idle, LOG, 1, 7, 7);
        Sent elsewhere = read("from=7&");
        elsewhere.answer(410, "{\"type\":\"trimmed\",\"start\":9}");
        page(read("from=9&"), LOG, 2, 10, 10, 9);

        assertThat(elsewhere.node()).isNotEqualTo(idle.node());
        assertThat(events).containsExactly(entry(5, 1), entry(6, 1), new Trimmed(new Bookmark(LOG, 9)), entry(9, 2));
        assertThat(log.all()).singleElement().asString().contains("waiting reads", "buffering");
    }

    @Test
    void shouldKeepUsingStreamsIfTheNodeItselfIsSilent() {
        client.feed().follow(new Bookmark(LOG, 5), events::add);
        Sent silent = read("from=5&");

        Sent next = nodes.awaitNext();

        assertThat(next.node()).isNotEqualTo(silent.node());
        assertThat(next.events()).isNotNull();
        assertThat(log.all()).noneMatch(line -> line.contains("waiting reads"));
    }

    @Test
    void shouldFollowAFeedUntilItsLogIsReplaced() {
        Follower follower = client.feed("order-*").follow(Bookmark.START, events::add);

        page(read("prefix=order-&from=0&"), LOG, 1, 30, 30, 7);
        page(read("from=30&"), "log-2", 1, 30, 4);
        Sent comparison = read("from=30&");
        comparison.refuse(409, "log-replaced", "no");

        assertThat(comparison.request().headers()).containsEntry("Log-Place", "30/" + LOG);
        assertThat(events).containsExactly(entry(7, 1), new FeedEvent.Progress(new Bookmark(LOG, 30)));
        assertThat(follower.ended()
                        .toCompletableFuture()
                        .handle((none, failure) -> failure)
                        .getNow(null))
                .isInstanceOf(LogReplacedException.class);
    }

    /** A node does not wait for an offset beyond the end of its log. */
    @Test
    void shouldPauseBetweenReadsThatFindNothingAtOnce() {
        client.feed().follow(new Bookmark(LOG, 5), events::add);
        page(read("waitMs=0"), LOG, 1, 5, 2);
        page(read("waitMs=5000"), LOG, 1, 5, 2);

        nodes.advance(999);
        assertThat(nodes.isQuiet()).isTrue();
        nodes.advance(1);
        assertThat(nodes.isQuiet()).isFalse();
    }
}
