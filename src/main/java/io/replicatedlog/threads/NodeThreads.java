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
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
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
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Owns all threads of a node; {@code docs/internals/architecture.md} lists them. As an executor and scheduler it uses managed
 * threads, which get their context once, and not for each task. No task is refused: each one starts as soon as a thread is free. A node that stops ignores new tasks, so
 * callers need no handling for that. A scheduled task that throws is logged; a repeated task runs again at its next
 * time. Each pool, the server's too, grows while its threads are blocked: {@link ElasticPool}. Thread-safe.
 *
 * <p>Slow clients block virtual threads, except in the server's pool. The limits of platform threads, here and in {@link Carriers}, must
 * leave room for Java's own within the 4,096 that the manual asks for.
 */
@ApplicationScoped
@ManagedThreadFactoryDefinition(name = NodeThreads.VIRTUAL, virtual = true)
public class NodeThreads implements Executor, Scheduler {

    static final String VIRTUAL = "java:module/concurrent/virtualThreads";

    private static final Logger LOG = Logger.getLogger(NodeThreads.class.getName());

    /**
     * The least number of the server's threads, with which {@code server.xml} starts. Calls and forces block a few of them.
     * More threads would only take turns on the processors.
     */
    private static final int FEW = 8;

    /** The limit of each pool that serves clients. A slow sender or reader blocks one thread. */
    private static final int MAX_CLIENTS = 2_000;

    /** The limit of the threads that wait for the disk, and for elections. */
    private static final int MAX_TASKS = 512;

    /** The limit of each pool of platform threads that has no queue. */
    private static final int MAX_UNQUEUED = 128;

    private static final int IDLE_S = 10;

    @Resource
    private ManagedExecutorService executor;

    @Resource
    private ManagedThreadFactory threadFactory;

    @Resource(lookup = VIRTUAL)
    private ManagedThreadFactory virtualThreads;

    /**
     * Has one thread, which starts with the node and never ends. The server's own scheduler is not used, because it
     * drops a task if no thread is free when the task is due.
     */
    private ScheduledThreadPoolExecutor timer;

    /** Resizes the pools. Not the timer, because starting many threads on a busy machine would hold up heartbeats. */
    private ScheduledThreadPoolExecutor sizer;

    private ThreadPoolExecutor tasks;
    private ClientPool answering;
    private ThreadPoolExecutor bodies;
    private ThreadPoolExecutor slowBodies;
    private ThreadPoolExecutor peers;
    private ClientPool reading;
    private ThreadPoolExecutor lookingUp;
    private RetryingExecutor readers;
    private RetryingExecutor threads;
    private RetryingExecutor answers;

    private Optional<Supplier<ThreadPoolExecutor>> serverPool;

    private volatile boolean isReplaced;
    private volatile boolean isStopped;

    @PostConstruct
    void start() {
        timer = new ScheduledThreadPoolExecutor(1, threadFactory);
        timer.setRemoveOnCancelPolicy(true);
        timer.prestartCoreThread();
        int busy = 2 * Runtime.getRuntime().availableProcessors();
        int few = Math.max(FEW, busy);
        tasks = started(few);
        threads = new RetryingExecutor(tasks, this::schedule);
        Carriers.allowMany();

        ThreadPoolExecutor forAnswers = started(busy);
        forAnswers.setRejectedExecutionHandler((task, stopped) -> task.run()); // the last clients are answered, too
        answering = new ClientPool("answers", forAnswers, virtualThreads, MAX_CLIENTS);
        answers = new RetryingExecutor(forAnswers, this::schedule);

        ThreadPoolExecutor forReaders =
                new ThreadPoolExecutor(busy, busy, IDLE_S, SECONDS, new LinkedBlockingQueue<>(), threadFactory);
        forReaders.allowCoreThreadTimeOut(true);
        reading = new ClientPool("readers", forReaders, virtualThreads, MAX_CLIENTS);
        readers = new RetryingExecutor(forReaders, this::schedule);

        slowBodies = unqueued(MAX_CLIENTS, virtualThreads);
        bodies = unqueued(MAX_UNQUEUED, threadFactory);
        bodies.setRejectedExecutionHandler((task, full) -> slowBodies.execute(task));
        peers = unqueued(MAX_UNQUEUED, threadFactory);
        lookingUp = unqueued(MAX_UNQUEUED, NodeThreads::forLookups);

        List<LongSupplier> looks = new ArrayList<>(List.of(answering::look, reading::look));
        looks.add(new ElasticPool("tasks", () -> tasks, few, MAX_TASKS)::look);
        serverPool = ServerPool.behind(executor);
        serverPool.ifPresent(server -> looks.add(new ElasticPool("requests", server, few, MAX_CLIENTS)::look));
        sizer = new ScheduledThreadPoolExecutor(1, threadFactory, new ThreadPoolExecutor.DiscardPolicy());
        sizer.execute(() -> look(looks));
    }

    private static ThreadPoolExecutor unqueued(int most, ThreadFactory factory) {
        return new ThreadPoolExecutor(0, most, IDLE_S, SECONDS, new SynchronousQueue<>(), factory);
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

    private void look(List<LongSupplier> looks) {
        long nextMs = Long.MAX_VALUE;
        for (LongSupplier look : looks) {
            nextMs = Math.min(nextMs, look.getAsLong());
        }
        sizer.schedule(() -> look(looks), nextMs, MILLISECONDS);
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
        slowBodies.shutdownNow();
        peers.shutdownNow();
        lookingUp.shutdownNow();
        isStopped = true;
        reading.stopNow().forEach(answers::execute); // the remaining tasks end their streams
        answering.stop();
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

    /**
     * Threads that read request bodies. They are virtual once slow senders block the platform threads, which also serve a burst of
     * appends. Rejects a task while all of them are busy.
     */
    public Executor bodies() {
        return task -> bodies.execute(() -> BrokenClasses.run(task));
    }

    /** Threads that wait for other nodes: for the replication stream, and overlapping batches. Rejects a task while all of them are busy. */
    public Executor peers() {
        return task -> peers.execute(() -> BrokenClasses.run(task));
    }

    /** Starts a virtual thread for each task. */
    public Executor commands() {
        return task -> virtualThreads.newThread(task).start();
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
        (isStopped ? threads : readers).execute(task);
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
