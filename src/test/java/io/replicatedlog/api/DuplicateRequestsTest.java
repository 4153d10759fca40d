package io.replicatedlog.api;

import static io.replicatedlog.api.SampleBeans.stub;
import static io.replicatedlog.http.Requests.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DuplicateRequestsTest {

    private final DuplicateRequests filter = new DuplicateRequests();
    private final List<Integer> aborted = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"BAD_REQUEST, true, 400", "END_MOVED, false, 412", "OUTCOME_UNKNOWN, true, 503", "INTERNAL, true, 503"})
    void shouldStopADuplicateWithTheRejectionOfTheFirstDelivery(ProblemType first, boolean isBytes, int status) {
        String document = Problem.of(first, "why").document();
        Object entity = isBytes ? new ShortBody(utf8(document)) : document;
        filter.filter(request("a/1"));
        filter.filter(
                request("a/1"),
                stub(
                        ContainerResponseContext.class,
                        (method, none) -> "getStatus".equals(method) ? first.status() : entity));

        filter.filter(request("a/1"));

        assertThat(aborted).containsExactly(status);
    }

    @Test
    void shouldStopOnlyARequestWhoseIdItHasSeen() {
        for (String id : new String[] {"a/1", "a/2", "b/1", null, null, "a/1"}) {
            filter.filter(request(id));
        }

        assertThat(aborted).containsExactly(503);
    }

    @Test
    void shouldPrecedeTheFiltersOfEveryRoute() {
        assertThat(DuplicateRequests.class).hasAnnotation(Provider.class).hasAnnotation(PreMatching.class);
    }

    private ContainerRequestContext request(String id) {
        return stub(ContainerRequestContext.class, (method, argument) -> {
            if (argument instanceof Response response) {
                aborted.add(response.getStatus());
            }
            return RequestId.HEADER.equals(argument) ? id : null;
        });
    }
}
