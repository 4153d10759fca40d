package shop.orders;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Each order is a stream of events. The log is the only storage, and its conditions replace locks. */
@ApplicationScoped
public class Orders {

    @Inject
    private LogClient log;

    /** Returns false if the order exists already. */
    CompletionStage<Boolean> place(String id, long cents) {
        return append(new Event("placed", id, cents), new AppendOptions().expectedEmpty());
    }

    /** Returns false unless the last event is the bill. Of two calls at the same time, only one ships. */
    CompletionStage<Boolean> ship(String id) {
        return stream(id).readLast().thenCompose(page -> {
            List<Event> last = events(page);
            if (last.isEmpty() || !"billed".equals(last.get(0).type())) {
                return completedStage(false);
            }
            AppendOptions ifUnchanged = new AppendOptions().expectedEnd(page.next());
            return append(new Event("shipped", id, last.get(0).cents()), ifUnchanged);
        });
    }

    CompletionStage<List<Event>> history(String id) {
        return stream(id).readAll().thenApply(Orders::events);
    }

    /** Returns false if the condition does not hold. During a fail-over the client repeats the append by itself. */
    private CompletionStage<Boolean> append(Event event, AppendOptions condition) {
        return stream(event.order())
                .append(event.toJson(), condition)
                .thenApply(appended -> true)
                .exceptionallyCompose(failure -> isConflict(failure) ? completedStage(false) : failedStage(failure));
    }

    private static boolean isConflict(Throwable failure) {
        return failure.getCause() instanceof RefusedException refused && "end-moved".equals(refused.type());
    }

    private LogStream stream(String id) {
        return log.stream("order-" + id);
    }

    private static List<Event> events(FeedPage page) {
        if (page.erased()) {
            throw new IllegalStateException("Events of the order are erased, so its state is unknown");
        }
        return page.entries().stream()
                .map(entry -> Event.parse(entry.message()))
                .toList();
    }
}
