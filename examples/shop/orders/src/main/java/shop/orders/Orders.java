package shop.orders;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.RefusedException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;

/** Each order is a stream of events. The log is the only storage, and its conditions replace locks. */
@ApplicationScoped
public class Orders {

    @Inject
    private Events<Event> events;

    /** Returns false if the order exists already, also if it is erased. */
    boolean place(String id, long cents) {
        try {
            events.append("order-" + id, new Event("placed", id, cents), new AppendOptions().expectedEmpty());
            return true;
        } catch (RefusedException e) {
            if ("end-moved".equals(e.type())) {
                return false;
            }
            throw e;
        }
    }

    /** Returns false unless the last event is the bill. Of two calls at the same time, only one ships. */
    boolean ship(String id) {
        return events.decide(
                        "order-" + id,
                        past -> isBilled(past)
                                ? List.of(new Event("shipped", id, past.get(0).cents()))
                                : List.of())
                .isPresent();
    }

    private static boolean isBilled(List<Event> past) {
        return !past.isEmpty() && "billed".equals(past.getLast().type());
    }

    List<Event> history(String id) {
        return events.history("order-" + id);
    }
}
