package io.replicatedlog.threads;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.logging.Level.FINE;
import static java.util.logging.Level.SEVERE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.time.Scheduler;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Owns all threads of a node; {@code docs/internals/architecture.md} lists them. As an executor and scheduler it uses managed
 * threads, which get their context once, and not for each task. No task is refused: each one starts as soon as a thread is free. A node that stops ignores new tasks, so
 * callers need no handling for that. A scheduled task that throws is logged; a repeated task runs again at its next
 * time. Each pool, the server's too, grows while its threads are blocked: {@link ElasticPool}. Thread-safe.
 */
@ApplicationScoped
public class NodeThreads implements Executor, Scheduler {

    private static final Logger LOG = Logger.getLogger(NodeThreads.class.getName());

    /**
     * The least number of the server's threads, with which {@code server.xml} starts. Calls and forces block a few of them.
     * More threads would only take turns on the processors.
     */
    private static final int FEW = 8;

    /** The limit of each pool. A slow sender or reader blocks one thread. */
    private static final int MAX_THREADS = 2_000;

    private static final int IDLE_S = 10;

    @Resource
    private ManagedExecutorService executor;

    @Resource
    private ManagedThreadFactory threadFactory;

    /**
     * Has one thread, which starts with the node and never ends. The server's own scheduler is not used, because it
     * drops a task if no thread is free when the task is due.
     */
    private ScheduledThreadPoolExecutor timer;

    /** Resizes the pools. Not the timer, because starting many threads on a busy machine would hold up heartbeats. */
    private ScheduledThreadPoolExecutor sizer;

    private ThreadPoolExecutor tasks;
    private ThreadPoolExecutor answering;
    private ThreadPoolExecutor bodies;
    private ThreadPoolExecutor reading;
    private ThreadPoolExecutor lookingUp;
    private RetryingExecutor readers;
    private RetryingExecutor threads;
    private RetryingExecutor answers;

    private Optional<Supplier<ThreadPoolExecutor>> serverPool;

    private volatile boolean isReplaced;

    @PostConstruct
    void start() {
        timer = new ScheduledThreadPoolExecutor(1, threadFactory);
        timer.setRemoveOnCancelPolicy(true);
        timer.prestartCoreThread();
        int busy = 2 * Runtime.getRuntime().availableProcessors();
        int few = Math.max(FEW, busy);
        tasks = started(few);
        threads = new RetryingExecutor(tasks, this::schedule);
        answering = started(busy);
        answering.setRejectedExecutionHandler((task, stopped) -> task.run()); // the last clients are answered, too
        answers = new RetryingExecutor(answering, this::schedule);
        bodies = new ThreadPoolExecutor(0, MAX_THREADS, IDLE_S, SECONDS, new SynchronousQueue<>(), threadFactory);
        lookingUp = new ThreadPoolExecutor(
                0, MAX_THREADS, IDLE_S, SECONDS, new SynchronousQueue<>(), NodeThreads::forLookups);
        reading = new ThreadPoolExecutor(busy, busy, IDLE_S, SECONDS, new LinkedBlockingQueue<>(), threadFactory);
        reading.allowCoreThreadTimeOut(true);
        readers = new RetryingExecutor(reading, this::schedule);

        List<ElasticPool> pools = new ArrayList<>();
        pools.add(new ElasticPool("answers", () -> answering, busy, MAX_THREADS));
        pools.add(new ElasticPool("readers", () -> reading, busy, MAX_THREADS));
        pools.add(new ElasticPool("tasks", () -> tasks, few, MAX_THREADS));
        serverPool = ServerPool.behind(executor);
        serverPool.ifPresent(server -> pools.add(new ElasticPool("requests", server, few, MAX_THREADS)));
        sizer = new ScheduledThreadPoolExecutor(1, threadFactory, new ThreadPoolExecutor.DiscardPolicy());
        sizer.execute(() -> look(pools));
    }

    /** Not a managed thread, because those run no task until the application has started. */
    private static Thread forLookups(Runnable task) {
        Thread thread = new Thread(task, "dns-lookup");
        thread.setDaemon(true);
        return thread;
    }

    private ThreadPoolExecutor started(int size) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(size, size, 0, SECONDS, new LinkedBlockingQueue<>(), threadFactory);
        try {
            pool.prestartAllCoreThreads();
        } catch (OutOfMemoryError e) {
            LOG.log(FINE, "The system has no free threads; later tasks start the missing ones", e);
        }
        return pool;
    }

    private void look(List<ElasticPool> pools) {
        long nextMs = Long.MAX_VALUE;
        for (ElasticPool pool : pools) {
            nextMs = Math.min(nextMs, pool.look());
        }
        sizer.schedule(() -> look(pools), nextMs, MILLISECONDS);
    }

    /** The pool of the server's own threads; empty in an unknown version of the server. */
    public Optional<Supplier<ThreadPoolExecutor>> serverPool() {
        return serverPool;
    }

    /** Returns whether a task waits for one of the server's threads. */
    public boolean hasBacklog() {
        return serverPool.filter(pool -> pool.get().getQueue().peek() != null).isPresent();
    }

    @PreDestroy
    void stop() {
        sizer.shutdownNow();
        bodies.shutdownNow();
        lookingUp.shutdownNow();
        reading.shutdownNow().forEach(answers::execute); // the remaining tasks end their streams
        answering.shutdown();
        tasks.shutdown();
        stopTimer();
    }

    /** An executor that repeats each task that the given one of the server refuses. */
    public RetryingExecutor neverRefusing(ManagedExecutorService server) {
        return new RetryingExecutor(task -> (isReplaced ? tasks : server).execute(task), this::schedule);
    }

    /**
     * Runs all tasks on threads of the node from now on. The server refuses them once the process is told to end, but a
     * primary must still force its log and bring its successor up to date.
     */
    public void replaceServerThreads() {
        isReplaced = true;
    }

    /** Runs no scheduled task from now on, so the node sends no more heartbeats. */
    public void stopTimer() {
        timer.shutdownNow();
    }

    /**
     * Threads that answer waiting clients. They start with the node, so they work when the system has no more threads,
     * and while the process ends. The server's threads do neither, and Open Liberty 26.0.0.5 breaks a few answers in
     * 100,000 on those, with {@code SRVE8504W}.
     */
    public RetryingExecutor answers() {
        return answers;
    }

    /** Threads that wait for the network: for slow senders, the primary's channel, and overlapping batches.
     * Refuses a task while all of them are busy. */
    public Executor bodies() {
        return task -> bodies.execute(() -> BrokenClasses.run(task));
    }

    /** Threads for DNS lookups. Each lookup has its own, so one that hangs delays no other task. */
    public Executor lookups() {
        return new RetryingExecutor(lookingUp, this::schedule);
    }

    /**
     * Runs a task that writes to a reader. A slow reader blocks no thread of the server: all requests need those, and
     * the server waits for them when it stops.
     */
    public void writeToReader(Runnable task) {
        (reading.isShutdown() ? threads : readers).execute(task);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        return threads.after(delayMs, () -> run(task));
    }

    private Runnable schedule(long delayMs, Runnable task) {
        try {
            Future<?> scheduled = timer.schedule(() -> BrokenClasses.run(task), delayMs, MILLISECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.log(FINE, "The node is stopping; a task was not scheduled", e);
            return () -> {};
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            LOG.log(SEVERE, "A scheduled task failed", e);
        }
    }
}
