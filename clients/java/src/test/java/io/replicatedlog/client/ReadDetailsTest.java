package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

class ReadDetailsTest {

    private static FeedEvent.Entry read(String more) {
        return ReplyJson.feedEntry("{\"offset\":1,\"epoch\":2,\"timestamp\":3,\"message\":\"m\"" + more + "}", "");
    }

    @Test
    void shouldKeepTheWritersOfEqualEntriesApart() {
        FeedEvent.Entry ofOrders = read(",\"by\":\"orders\"");
        FeedEvent.Entry ofMail = read(",\"by\":\"mail\"");

        assertThat(ofOrders).isEqualTo(ofMail).isEqualTo(new FeedEvent.Entry("", 1, 2, 3, "", "m"));
        assertThat(ofOrders.by()).isEqualTo("orders");
        assertThat(ofMail.by()).isEqualTo("mail");
        assertThat(read("").by()).isEmpty();
    }

    @Test
    void shouldReleaseTheWriterWithItsEntry() {
        WeakReference<String> writer =
                new WeakReference<>(read(",\"by\":\"orders\"").by());

        for (long end = System.nanoTime() + 30_000_000_000L; !writer.refersTo(null) && System.nanoTime() - end < 0; ) {
            System.gc();
            read("");
        }

        assertThat(writer.get()).isNull();
    }
}
