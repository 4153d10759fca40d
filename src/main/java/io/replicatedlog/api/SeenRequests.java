package io.replicatedlog.api;

import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The forwarded requests that this process has received. Each runs at most once. A duplicate gets the rejection of the first
 * delivery if that is known to have stored nothing, and {@code outcome-unknown} otherwise.
 *
 * <p>Thread-safe: guarded by its own monitor. Its memory is limited, because the ids arrive before a token is checked.
 */
final class SeenRequests {

    /** The number of a sender's latest requests that are told apart. An older one counts as a duplicate. */
    static final int WINDOW = 1 << 16;

    static final int MAX_SENDERS = 256;
    static final int MAX_REJECTIONS = 1_024;
    static final int MAX_REJECTION_CHARS = 2_048;

    private static final Problem DUPLICATE = Problem.of(
            ProblemType.OUTCOME_UNKNOWN,
            "A proxy between the nodes sent this request twice, and the first one may have taken effect."
                    + " Retry an append only if it has an Idempotency-Key, and turn off retries in the proxy");

    /** The least recently used comes first. */
    private final Map<String, Window> senders = new LinkedHashMap<>(16, 0.75f, true);

    /** The oldest comes first. */
    private final Map<RequestId, Problem> rejections = new LinkedHashMap<>();

    /**
     * Records a delivery.
     *
     * @return the response to a duplicate; empty if the request may run
     */
    synchronized Optional<Problem> arrived(RequestId id) {
        boolean isFirst =
                senders.computeIfAbsent(id.sender(), any -> new Window()).add(id.number());
        limit(senders, MAX_SENDERS);
        return isFirst ? Optional.empty() : Optional.of(rejections.getOrDefault(id, DUPLICATE));
    }

    /** Records the error response to a request. */
    synchronized void failed(RequestId id, int status, String document) {
        if (document.length() <= MAX_REJECTION_CHARS) {
            Problem problem = Problem.of(Problem.json(document), status);
            if (!problem.members().isEmpty() && problem.appended() == Problem.Appended.NO) {
                rejections.put(id, problem);
                limit(rejections, MAX_REJECTIONS);
            }
        }
    }

    private static void limit(Map<?, ?> map, int most) {
        if (map.size() > most) {
            map.remove(map.keySet().iterator().next());
        }
    }

    /** A ring with one bit for each number in {@code [end - WINDOW, end)}. Requests arrive in any order. */
    private static final class Window {
        private final BitSet seen = new BitSet();
        private long end;

        /** @return whether the number is surely new */
        boolean add(long number) {
            if (number - end >= WINDOW) {
                seen.clear();
                end = number;
            }
            while (end <= number) {
                seen.clear(bit(end));
                end++;
            }
            if (number < end - WINDOW || seen.get(bit(number))) {
                return false;
            }
            seen.set(bit(number));
            return true;
        }

        private static int bit(long number) {
            return (int) (number % WINDOW);
        }
    }
}
