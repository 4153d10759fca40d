package io.replicatedlog.system.benchmark;

import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Keeps a number of appends in progress and measures them, as {@link Wrk} does, for clients of other protocols than HTTP. */
final class Window {

    private static final int MAX_SAMPLES = 10_000_000;

    private Window() {}

    /**
     * Appends for this number of seconds.
     *
     * @param size the number of appends in progress at one time
     * @param append starts one append
     */
    static Wrk.Result run(int size, int seconds, Supplier<? extends CompletionStage<?>> append) {
        Semaphore places = new Semaphore(size);
        int[] tookUs = new int[MAX_SAMPLES];
        AtomicInteger answered = new AtomicInteger();
        AtomicLong failed = new AtomicLong();
        long startedAt = System.nanoTime();
        while (System.nanoTime() - startedAt < seconds * 1e9 && answered.get() < MAX_SAMPLES - size) {
            places.acquireUninterruptibly();
            long sent = System.nanoTime();
            append.get().whenComplete((answer, failure) -> {
                if (failure == null) {
                    tookUs[answered.getAndIncrement()] = (int) ((System.nanoTime() - sent) / 1_000);
                } else {
                    failed.incrementAndGet();
                }
                places.release();
            });
        }
        places.acquireUninterruptibly(size);
        double took = (System.nanoTime() - startedAt) / 1e9;
        int count = answered.get();
        int[] sorted = Arrays.copyOf(tookUs, Math.max(1, count));
        Arrays.sort(sorted);
        return new Wrk.Result(
                count / took,
                sorted[sorted.length / 2] / 1e3,
                sorted[(int) (sorted.length * 0.99)] / 1e3,
                failed.get());
    }
}
