import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;

/** Prints the bookmark after each entry of "order-*". Run by ./record with the jar of the release: TOKEN=… java PrintBookmarks.java URL */
public class PrintBookmarks {
    public static void main(String[] arguments) {
        try (LogClient log = LogClient.builder(arguments[0])
                .token(() -> System.getenv("TOKEN"))
                .build()) {
            log.feed("order-*").read(Bookmark.START, 100, Level.LINEARIZABLE).toCompletableFuture().join().entries()
                    .forEach(entry -> System.out.println(entry.bookmark().text()));
        }
    }
}
