package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.internal.http.Route;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RouteTest {

    private final Route route = new Route(3, new SplittableRandom(7));

    @Test
    void shouldStayWithTheNodeThatAnswers() {
        int other = (node(0) + 1) % 3;

        route.succeeded(other);

        assertThat(route.next(10)).isEqualTo(new Route.Next(other, 0, false));
    }

    @Test
    void shouldLeaveANodeWhoseLogStandsStill() {
        int first = node(0);
        route.showed(5, 0);
        route.showed(6, 20_000);
        route.showed(6, 29_999);
        assertThat(node(29_999)).isEqualTo(first);

        route.showed(6, 30_000);
        route.showed(6, 39_999);

        assertThat(node(39_999)).isEqualTo((first + 1) % 3);
    }

    @Test
    void shouldTryEveryNodeBeforeWaiting() {
        Set<Integer> asked = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            assertThat(route.next(0).waitMs()).isZero();
            asked.add(node(0));
            route.failed(node(0), 0, 1_000, 0);
        }

        assertThat(asked).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(route.next(0).waitMs()).isEqualTo(1_000);
        assertThat(route.next(600).waitMs()).isEqualTo(400);
    }

    @Test
    void shouldAvoidASilentNodeForAsLongAsTheNodeWasSilent() {
        int silent = node(0);
        route.failed(silent, 5_000, 0, 5_000);

        for (long nowMs = 5_000; nowMs < 10_000; nowMs += 100) {
            Route.Next next = route.next(nowMs);
            if (next.waitMs() == 0) {
                assertThat(next.node()).isNotEqualTo(silent);
                route.failed(next.node(), nowMs, 0, 0);
            }
        }
    }

    @Test
    void shouldDoubleTheBoundOfARandomWaitUpToALimit() {
        Route alone = new Route(1, new SplittableRandom(3));
        long largest = 0;
        for (long bound : List.of(50L, 100L, 200L, 400L, 800L, 1_600L, 2_000L, 2_000L, 2_000L)) {
            alone.failed(0, 0, 0, 9_999);
            assertThat(alone.next(0).waitMs()).isBetween(0L, bound);
            largest = Math.max(largest, alone.next(0).waitMs());
        }
        assertThat(largest).isGreaterThan(400);

        alone.succeeded(0);
        alone.failed(0, 0, 0, 0);
        assertThat(alone.next(0).waitMs()).isLessThanOrEqualTo(50);
    }

    @Test
    void shouldAllowForwardingAfterARedirectFromEachNode() {
        for (int i = 0; i < 3; i++) {
            assertThat(route.next(0).mayForward()).isFalse();
            route.redirected(node(0), 0);
        }

        assertThat(route.next(0).mayForward()).isTrue();
        assertThat(route.next(0).waitMs()).isZero();
        route.succeeded(node(0));
        assertThat(route.next(59_000).mayForward()).as("for a while").isTrue();
        assertThat(route.next(61_000).mayForward()).isFalse();
    }

    @Test
    void shouldRequestRedirectsAgainWhenForwardingFails() {
        for (int i = 0; i < 3; i++) {
            route.redirected(node(0), 0);
        }

        route.failed(node(0), 0, 0, 0);

        assertThat(route.next(0).mayForward()).isFalse();
    }

    private int node(long nowMs) {
        return route.next(nowMs).node();
    }
}
