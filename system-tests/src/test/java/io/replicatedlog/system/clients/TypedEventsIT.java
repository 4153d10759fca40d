package io.replicatedlog.system.clients;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.DecideOptions;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.OutcomeUnknownException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.StoredEvent;
import io.replicatedlog.client.UnavailableException;
import io.replicatedlog.client.UnreadableEventException;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The typed events of the Java client at a secondary, with TLS and a limited token. */
@Timeout(180)
@ExtendWith(SharedSecuredCluster.class)
class TypedEventsIT {
    sealed interface Order {}

    record Paid(int cents) implements Order {}

    record Shipped() implements Order {}

    private SecuredCluster cluster;
    private LogClient log;
    private Events<Order> orders;

    /** Without a token, the client sends no request, and keeps trying. */
    private final AtomicBoolean isCutOff = new AtomicBoolean();

    private final AtomicInteger refusedRequests = new AtomicInteger();

    @BeforeEach
    void connect(SecuredCluster shared) {
        cluster = shared;
        assertThat(cluster.awaitPrimary().admin().post("/api/test/clean", "").status())
                .isEqualTo(200);
        String token = cluster.tokens.named(
                "shop", "log-reader:order-*", "log-writer:order-*", "log-eraser:order-*", "log-consumer:billing");
        log = LogClient.builder(DatabaseCommands.secondaryOf(cluster))
                .sslContext(cluster.trust)
                .token(() -> {
                    if (isCutOff.get()) {
                        refusedRequests.incrementAndGet();
                        throw new IllegalStateException("cut off");
                    }
                    return token;
                })
                .closeTimeout(Duration.ZERO)
                .build();
        orders = log.events(Order.class);
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void shouldDecideAgainOnTheThreadOfTheCaller() {
        List<Thread> threads = new ArrayList<>();

        orders.decide("order-1", past -> {
            threads.add(Thread.currentThread());
            if (past.isEmpty()) {
                orders.append("order-1", new Paid(1));
            }
            return List.of(new Shipped());
        });

        assertThat(threads).containsExactly(Thread.currentThread(), Thread.currentThread());
        assertThat(orders.history("order-1")).containsExactly(new Paid(1), new Shipped());
        assertThatThrownBy(() -> orders.append("audit", new Shipped())).isInstanceOf(RefusedException.class);
    }

    @Test
    void shouldReadSeveralPagesInBothDirections() {
        List<Paid> all = IntStream.range(0, 2_100).mapToObj(Paid::new).toList();
        orders.appendAll("order-1", all);

        assertThat(orders.read("order-*").map(StoredEvent::data)).containsExactlyElementsOf(all);
        assertThat(orders.readNewest("order-1", 1_500))
                .map(StoredEvent::data)
                .hasSize(1_500)
                .startsWith(new Paid(2_099))
                .endsWith(new Paid(600));
    }

    @Test
    void shouldNotDecideFromErasedOrTrimmedEvents() {
        orders.append("order-1", new Paid(1));
        long start = orders.append("order-2", new Paid(2)).offset();
        orders.erase("order-2", "a request");
        orders.appendAll(Map.of("order-1", List.of(new Shipped()), "order-2", List.of(new Shipped())));
        DatabaseCommands.post(cluster.awaitPrimary().admin(), "trim", "{'force':true,'before':" + start + "}");
        soon().until(() ->
                cluster.members.stream().allMatch(node -> node.admin().cluster().getInt("start") == start));

        assertGap("order-1", "trimmed");
        assertGap("order-2", "erased");
        assertThat(orders.read("order-*").map(StoredEvent::data)).containsExactly(new Shipped(), new Shipped());
        assertThat(orders.decide("order-2", new DecideOptions().acceptErased(), past -> past))
                .isPresent();

        List<Order> seen = new CopyOnWriteArrayList<>();
        Follower follower = orders.acceptingGaps().follow("order-1", Bookmark.START, event -> seen.add(event.data()));
        log.stream("order-1").append("no event");
        assertThatThrownBy(() -> follower.ended().toCompletableFuture().get())
                .hasCauseInstanceOf(UnreadableEventException.class);
        assertThat(seen).containsExactly(new Shipped());
    }

    private void assertGap(String stream, String type) {
        assertThat(List.<ThrowingCallable>of(
                        () -> orders.history(stream),
                        () -> orders.read(stream).toList(),
                        () -> orders.readNewest(stream, 2),
                        () -> orders.follow(stream, Bookmark.START, event -> {})
                                .ended()
                                .toCompletableFuture()
                                .get(30, TimeUnit.SECONDS)))
                .map(call -> catchThrowable(call))
                .map(thrown -> thrown instanceof ExecutionException ? thrown.getCause() : thrown)
                .allSatisfy(thrown -> assertThat(thrown)
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                e -> assertThat(e.type()).isEqualTo(type)));
        assertThat(orders.readNewest(stream, 1)).map(StoredEvent::data).containsExactly(new Shipped());
        assertThat(orders.acceptingGaps().read(stream).map(StoredEvent::data)).containsExactly(new Shipped());
        assertThat(orders.acceptingGaps().readNewest(stream, 2)).hasSize(1);
    }

    @Test
    void shouldFindNoGapInAStreamThatBeganAfterATrim() throws Exception {
        orders.append("order-1", new Paid(1));
        long start = orders.append("order-1", new Paid(2)).offset();
        DatabaseCommands.post(cluster.awaitPrimary().admin(), "trim", "{'force':true,'before':" + start + "}");
        soon().until(() ->
                cluster.members.stream().allMatch(node -> node.admin().cluster().getInt("start") == start));
        orders.append("order-2", new Shipped());
        CompletableFuture<Order> followed = new CompletableFuture<>();

        orders.follow("order-2", Bookmark.START, event -> followed.complete(event.data()));

        assertThat(followed.get(30, TimeUnit.SECONDS)).isEqualTo(new Shipped());
        assertThat(orders.read("order-2")).hasSize(1);
        assertThat(orders.readNewest("order-2", 2)).hasSize(1);
    }

    @Test
    void shouldEraseAPrefixOnlyWithItsOwnCall() {
        orders.append("order-1", new Paid(1));

        assertThatThrownBy(() -> orders.erase("order-*", "")).hasMessageContaining("call erasePrefix");
        assertThatThrownBy(() -> log.erase("order-*", Instant.now(), "")).hasMessageContaining("call erasePrefix");
        assertThatThrownBy(() -> log.eraseBefore("order-*", new Bookmark("", 1), ""))
                .hasMessageContaining("call erasePrefix");
        assertThatThrownBy(() -> orders.erasePrefix("", "")).hasMessageContaining("not empty");
        assertThat(orders.read("order-*")).hasSize(1);

        orders.erasePrefix("order-", "");
        assertThat(orders.read("order-*")).isEmpty();
    }

    @Test
    void shouldEndAtTheDeadline() {
        isCutOff.set(true);
        Events<Order> hasty = orders.timeout(Duration.ofMillis(300));

        assertTimeout(Duration.ofSeconds(30), () -> {
            assertThatThrownBy(() -> hasty.history("order-1")).isInstanceOf(UnavailableException.class);
            assertThatThrownBy(() -> hasty.append("order-1", new Shipped()))
                    .isInstanceOf(OutcomeUnknownException.class);
        });
    }

    @Test
    void shouldEndAtAnInterruptAndKeepIt() {
        isCutOff.set(true);
        CompletableFuture.runAsync(() -> soon().until(() -> refusedRequests.get() > 0), Thread.ofPlatform()::start)
                .thenRun(Thread.currentThread()::interrupt);

        assertThatThrownBy(() -> orders.append("order-1", new Shipped())).isInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> orders.append("order-1", new Shipped())).isInstanceOf(UnavailableException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartNoDecisionAfterACancelOrATimeOut(boolean cancels) {
        isCutOff.set(true);
        AtomicInteger decisions = new AtomicInteger();
        CompletableFuture<?> call = log.stream("order-1")
                .decide(past -> List.of("decision " + decisions.incrementAndGet()))
                .toCompletableFuture();
        if (cancels) {
            call.cancel(true);
        } else {
            call.orTimeout(1, TimeUnit.MILLISECONDS);
        }
        soon().until(call::isDone);

        isCutOff.set(false);

        assertThat(orders.history("order-1")).isEmpty();
        await().during(Duration.ofSeconds(2)).until(() -> decisions.get() == 0);
    }

    @Test
    void shouldWaitThroughAnOutageAndSetOnlyBadEntriesAside() {
        AtomicBoolean isDown = new AtomicBoolean(true);
        log.stream("order-1").append("{\"type\":\"noted\"}");
        orders.appendAll("order-1", List.of(new Paid(0), new Paid(1)));
        Consumers consumers = new Consumers(log);

        orders.consume("billing", "order-1", new ConsumerOptions().attempts(1).outageOnJdbc(), entry -> {
            if (entry.data().equals(new Paid(0))) {
                throw new IllegalStateException("long ".repeat(500), new SQLException("violates cents_check", "23514"));
            }
            if (isDown.get()) {
                throw new IllegalStateException(new SQLException("Ada", "08006"));
            }
            entry.append("order-2", new Shipped());
        });

        soon().untilAsserted(() ->
                assertThat(consumers.outage("billing")).contains("the database is unavailable (SQL state 08006)"));
        assertThat(log.consumerFailures()).containsOnlyKeys("billing");
        isDown.set(false);
        soon().until(() -> orders.history("order-2").size() == 1);
        assertThat(cluster.command("consumers show billing", "log-admin").output())
                .contains("has the type \"noted\"", "violates cents_check")
                .doesNotContain("Ada");
    }
}
