package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.DecideOptions;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Measures the decisions of one Java client, with TLS and tokens: the same transfers on 16 threads, and on a virtual thread each. Every
 * run has new accounts and a new client, so it includes the TLS handshakes.
 */
class DecisionsBenchmark {

    private static final int TRANSFERS = 2_000;
    private static final int THREADS = 16;
    private static final int RIVALS = 50;
    private static final int ACCOUNTS = Integer.getInteger("bench.accounts", 1_000);
    private static final int WARM_UP_ROUNDS = Integer.getInteger("bench.warmUpRounds", 2);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);

    public record Booked(int cents, int balance) {}

    private record Callers(String name, Supplier<ExecutorService> threads, List<Long> rates) {}

    /** The calls of decision functions in this run. */
    private final AtomicInteger decided = new AtomicInteger();

    private int runs;

    @Test
    void shouldMeasureDecisions() throws IOException, GeneralSecurityException {
        try (SecuredCluster cluster = new SecuredCluster("decisions", LibertyCluster.NO_OPTIONS)) {
            cluster.start();
            List<Callers> all = List.of(
                    new Callers(THREADS + " threads", () -> Executors.newFixedThreadPool(THREADS), new ArrayList<>()),
                    new Callers(
                            TRANSFERS + " virtual threads",
                            Executors::newVirtualThreadPerTaskExecutor,
                            new ArrayList<>()));
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                for (Callers callers : round % 2 == 0 ? all : all.reversed()) {
                    long rate = transfer(cluster, callers);
                    say(
                            "%s%s: %d transfers/s, %d decisions",
                            round < 0 ? "warm-up, " : "", callers.name(), rate, decided.get());
                    if (round >= 0) {
                        callers.rates().add(rate);
                    }
                }
            }
            all.forEach(callers -> say(
                    "%s: median %.0f transfers/s; rounds: %s",
                    callers.name(), median(callers.rates()), callers.rates()));
            decideOnOneStream(cluster);
        }
    }

    /** @return transfers per second */
    private long transfer(SecuredCluster cluster, Callers callers) {
        runs++;
        Random random = new Random(1);
        List<List<String>> pairs = IntStream.range(0, TRANSFERS)
                .mapToObj(any -> random.ints(0, ACCOUNTS)
                        .distinct()
                        .limit(2)
                        .mapToObj(account -> "account-" + runs + "-" + account)
                        .toList())
                .toList();
        try (LogClient log = client(cluster)) {
            Events<Booked> accounts = log.events(Booked.class);
            double seconds = run(callers.threads().get(), TRANSFERS, number -> transfer(accounts, pairs.get(number)));
            return Math.round(TRANSFERS / seconds);
        }
    }

    private void transfer(Events<Booked> accounts, List<String> pair) {
        String from = pair.getFirst();
        String to = pair.getLast();
        accounts.decideAll(pair, new DecideOptions(), past -> {
            decided.incrementAndGet();
            return Map.of(from, book(past.get(from), -1), to, book(past.get(to), 1));
        });
    }

    private void decideOnOneStream(SecuredCluster cluster) {
        try (LogClient log = client(cluster)) {
            Events<Booked> accounts = log.events(Booked.class);
            double seconds = run(
                    Executors.newVirtualThreadPerTaskExecutor(),
                    RIVALS,
                    any -> accounts.decide("account-shared", past -> {
                        decided.incrementAndGet();
                        return book(past, 1);
                    }));
            assertThat(accounts.history("account-shared").getLast().balance()).isEqualTo(RIVALS);
            say("%d calls of decide on one stream: %d rounds in %.2f s", RIVALS, decided.get(), seconds);
        }
    }

    private static List<Booked> book(List<Booked> past, int cents) {
        return List.of(
                new Booked(cents, cents + past.stream().mapToInt(Booked::cents).sum()));
    }

    /** @return the seconds until all calls have succeeded */
    private double run(ExecutorService threads, int calls, IntConsumer call) {
        decided.set(0);
        long startNs = System.nanoTime();
        List<Future<?>> results = new ArrayList<>();
        try (threads) {
            IntStream.range(0, calls).forEach(number -> results.add(threads.submit(() -> call.accept(number))));
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        assertThat(results.stream()
                        .filter(result -> result.state() != Future.State.SUCCESS)
                        .map(Future::exceptionNow)
                        .limit(3))
                .isEmpty();
        return seconds;
    }

    private static LogClient client(SecuredCluster cluster) {
        String token = cluster.tokens.named("bank", "log-reader:account-*", "log-writer:account-*");
        return LogClient.builder(
                        cluster.members.stream().map(SecuredCluster.Member::url).toArray(String[]::new))
                .sslContext(cluster.trust)
                .token(() -> token)
                .build();
    }
}
