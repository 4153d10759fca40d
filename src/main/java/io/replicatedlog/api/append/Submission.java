package io.replicatedlog.api.append;

import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.BadRequestProblem;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A decoded request. Every route that appends makes one, and passes it to {@link Appends#submit}.
 *
 * @param items exactly one, unless {@code hasIndependentAppends}
 * @param hasIndependentAppends whether each append gets a result of its own, as in {@code /api/v1/appends}
 * @param forPrimary the HTTP request that has the same effect at the primary
 */
public record Submission(
        Sender sender, List<Item> items, boolean hasIndependentAppends, Supplier<ForwardedRequest> forPrimary) {

    /** One append, or the reason for its refusal. The other component is {@code null}. */
    public record Item(AppendRequest request, RuntimeException refusal) {

        static Item decoded(Supplier<AppendRequest> decoder) {
            try {
                return new Item(decoder.get(), null);
            } catch (BadRequestProblem | AccessRefusedException e) {
                return new Item(null, e);
            }
        }

        boolean isRefused() {
            return refusal != null;
        }

        /** @param check throws a {@link BadRequestProblem} or an {@link AccessRefusedException} to refuse the append */
        Item checked(Consumer<AppendRequest> check) {
            return isRefused()
                    ? this
                    : decoded(() -> {
                        check.accept(request);
                        return request;
                    });
        }
    }

    /** An append that this node has made of other input. Its only condition is its key. */
    public static Submission of(Sender sender, AppendRequest request) {
        return new Submission(sender, List.of(new Item(request, null)), false, () -> {
            Map<String, List<String>> headers = new HashMap<>(sender.credentials());
            headers.put(HttpHeaders.CONTENT_TYPE, List.of(MediaType.APPLICATION_JSON));
            headers.put(
                    AppendParameters.IDEMPOTENCY_KEY,
                    List.of(AppendCondition.asHeader(request.condition().key())));
            return new ForwardedRequest(AppendResource.PATH, headers, AppendJson.body(request));
        });
    }
}
