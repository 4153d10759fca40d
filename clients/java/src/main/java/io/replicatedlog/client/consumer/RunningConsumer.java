package io.replicatedlog.client.consumer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.threads.FullHeap;
import io.replicatedlog.client.internal.threads.HandlerThreads;
import jakarta.json.JsonObjectBuilder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs {@link ConsumerRules} with a real client and a real clock. The consumer's own thread is the timer, and sends the
 * requests. Threads of the client bring answers and events. One thread at a time calls the handler, unless the consumer is parallel.
 *
 * <p>Thread-safe: one lock guards the rules and all fields. The lock is free while the handler, a request or the logger runs.
 */
final class RunningConsumer implements LogConsumer {

    /** The result of a handler that has acknowledged its entry by returning. */
    static final CompletionStage<Void> ACKNOWLEDGED = CompletableFuture.completedStage(null);

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger(LogConsumer.class.getName());

    /** The time after which the thread is returned to the executor, which may have other work for it. */
    private static final long TURN_NANOS = 10_000_000;

    /** The longest sleep of the consumer's thread, which also watches the heap. */
    private static final long WATCH_MS = 1_000;

    private final Assignment assignment;
    private final Supplier<LogClient> clients;
    private final ConsumerOptions options;
    private final boolean isParallel;
    private final boolean hasErasures;
    private final Executor executor;
    private final boolean isAnyThreadAllowed;
    private final AsyncEntryHandler handler;
    private final ConsumerRules rules;
    private final Optional<RunningCheckpoints> checkpoints;
    private final long startNanos = System.nanoTime();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasTask = lock.newCondition();
    private final Condition hasRoom = lock.newCondition();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The requests and log lines that the rules have decided. */
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    /** The time until which the consumer's thread waits. */
    private long wakeMs;

    /** The reader whose subscription waits for room; {@code null} for none. */
    private Surroundings.Reader blocked;

    /** Set while the executor has a task that will call the handler. */
    private boolean isDispatched;

    /** The calls of the handler that have not returned. */
    private final Map<Attempt, Thread> calls = new HashMap<>();

    /** Set from the warning that the log is unreachable until the line that it is back. */
    private boolean isCutOff;

    /** Replaced by the consumer's thread after the heap was full, and for a replaced log. */
    private volatile LogClient log;

    private final FullHeap heap = new FullHeap();

    /** A failure after which the rules may be in any state. Setting it needs no memory. */
    private volatile Throwable broken;

    /** The latest subscription to positions, which even an idle consumer has; {@code null} before the first one. */
    private volatile Follower positions;

    /**
     * @param clients creates a client for this consumer alone, which closes it
     * @param executor never runs a task on the calling thread
     * @param isAnyThreadAllowed true if the handler may also run on the thread that brings its entry
     */
    RunningConsumer(
            Assignment assignment,
            ConsumerOptions options,
            String self,
            Supplier<LogClient> clients,
            Executor executor,
            boolean isAnyThreadAllowed,
            AsyncEntryHandler handler) {
        this.assignment = assignment;
        this.clients = clients;
        this.log = clients.get();
        this.options = options;
        this.executor = executor;
        this.isParallel = options.isParallel();
        this.hasErasures = options.hasErasures();
        this.isAnyThreadAllowed = isAnyThreadAllowed && !isParallel;
        this.checkpoints = options.checkpoints()
                .map(store -> new RunningCheckpoints(
                        assignment, options, self, () -> log, this::isActive, this::noteLoss, store));
        this.handler = checkpoints.map(running -> running.guarding(handler)).orElse(handler);
        this.rules = new ConsumerRules(assignment, options, self, new RealSurroundings());
    }

    void start() {
        checkpoints.ifPresent(RunningCheckpoints::start);
        Thread thread = new Thread(this::run, "replicated-log-consumer-" + assignment.name());
        thread.setDaemon(false); // a program does not end while it consumes
        thread.setContextClassLoader(RunningConsumer.class.getClassLoader());
        thread.start();
    }

    private void run() {
        while (!ended.isDone()) {
            try {
                for (Runnable task = nextTask(); task != null; task = nextTask()) {
                    runOrAbort(task);
                }
                checkpoints.ifPresent(RunningCheckpoints::stop);
                log.close();
                locked(rules::endCause).ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null));
            } catch (Throwable e) { // without memory, even the end fails; so try it again
                broken = broken == null ? e : broken;
                LockSupport.parkNanos(TURN_NANOS);
            }
        }
    }

    /** Waits for a task; returns {@code null} after the last one. */
    private Runnable nextTask() throws InterruptedException {
        lock.lock();
        try {
            while (tasks.isEmpty() && !rules.isEnded()) {
                if (broken == null && heap.wasFull()) {
                    recover();
                }
                wakeMs = advance();
                watchConnection();
                if (mustDispatch()) {
                    tasks.add(this::dispatch);
                }
                if (tasks.isEmpty() && !rules.isEnded()) {
                    hasTask.await(Math.min(WATCH_MS, wakeMs - nowMs()), MILLISECONDS);
                }
            }
            return tasks.poll();
        } catch (InterruptedException | RuntimeException | Error e) {
            broken = broken == null ? e : broken; // before the lock is free
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** An idle consumer sends no request, so only its subscription shows that the log is gone. */
    private void watchConnection() {
        Follower follower = positions;
        if (follower == null || follower.ended().toCompletableFuture().isDone()) {
            return;
        }
        Optional<String> why = follower.failure();
        if (why.isPresent() != isCutOff) {
            isCutOff = why.isPresent();
            String line = why.map(cause -> "cannot reach the log: " + cause).orElse("reaches the log again");
            tasks.add(() -> LOG.logp(Level.WARNING, LOG.getName(), null, "Consumer " + name() + " " + line));
        }
    }

    /** Any thread of the client may have lost a step for lack of memory. */
    private void recover() {
        LogClient doubtful = log;
        log = clients.get();
        tasks.add(doubtful::close);
        rules.recover("the heap of this process was full");
        rules.handling().stream().filter(attempt -> !calls.containsKey(attempt)).forEach(rules::returned);
        isDispatched = false;
    }

    private void runOrAbort(Runnable task) {
        try {
            task.run();
        } catch (OutOfMemoryError e) {
            heap.markFull();
        } catch (Throwable e) {
            broken = e;
            change(() -> {});
        }
    }

    private long nowMs() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    private <T> T locked(Supplier<T> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }

    /** Tells the rules of an event, and starts what follows from it. */
    private void change(Runnable event) {
        if (locked(() -> apply(event) && mustDispatch())) {
            dispatch();
        }
    }

    /** Needs the lock. @return false if the consumer has ended */
    private boolean apply(Runnable event) {
        long dueMs;
        try {
            event.run();
            dueMs = advance();
        } catch (RuntimeException | Error e) {
            broken = broken == null ? e : broken;
            dueMs = advance();
        }
        if (dueMs < wakeMs || !tasks.isEmpty() || rules.isEnded()) {
            hasTask.signal();
        }
        return !rules.isEnded();
    }

    private long advance() {
        if (broken != null) { // the rules must not store a position
            rules.abort("an internal step has failed, or its thread was interrupted", broken);
        }
        long dueMs = rules.advance();
        wakeReader();
        return dueMs;
    }

    private void wakeReader() {
        if (blocked != null && blocked.hasRoom()) {
            blocked = null;
            hasRoom.signalAll();
        }
    }

    private boolean mustDispatch() {
        boolean isDue = !isDispatched && rules.canDeliver();
        isDispatched |= isDue;
        return isDue;
    }

    private void dispatch() {
        Runnable deliver = () -> deliverFrom(take(() -> isDispatched = false));
        runOrAbort(() -> executor.execute(() -> runOrAbort(deliver)));
    }

    /** Calls the handler for one entry after another. @param first {@code null} for none */
    private void deliverFrom(Attempt first) {
        Attempt next = first;
        for (long turnEnd = System.nanoTime() + TURN_NANOS; next != null; ) {
            Attempt attempt = next;
            boolean isAcknowledged = call(attempt);
            Runnable returned = () -> {
                rules.returned(attempt);
                if (isAcknowledged) {
                    rules.acknowledge(attempt);
                }
            };
            if (System.nanoTime() - turnEnd > 0) {
                change(returned);
                return;
            }
            next = take(returned);
        }
    }

    /** Tells the rules of an event. @return the attempt for which the caller must call the handler; {@code null} for none */
    private Attempt take(Runnable event) {
        Attempt taken = locked(() -> {
            Attempt next = apply(event) && !isDispatched ? rules.deliver() : null;
            if (next != null) {
                calls.put(next, Thread.currentThread());
            }
            return next;
        });
        if (taken != null && isParallel) {
            change(() -> {}); // another thread takes the next entry
        }
        return taken;
    }

    /** @return true if the handler has acknowledged the entry by returning */
    private boolean call(Attempt attempt) {
        try {
            if (attempt.erasure()) {
                attempt.erased = () -> new ErasureSearch(
                                new RemotePositionLog(() -> log, assignment), assignment, options.checkpoints())
                        .find(attempt.entry());
            }
            CompletionStage<?> result = Objects.requireNonNull(handler.handle(attempt), "The handler returned null");
            if (result == ACKNOWLEDGED) {
                return true;
            }
            result.whenComplete((any, failure) -> settle(attempt, failure));
        } catch (Throwable e) {
            settle(attempt, e);
        } finally {
            leaveHandler(attempt);
        }
        return false;
    }

    /** Under the lock, so that no interrupt of this consumer reaches the thread afterwards. */
    private void leaveHandler(Attempt attempt) {
        lock.lock();
        try {
            calls.remove(attempt);
        } finally {
            lock.unlock();
        }
        Thread.interrupted(); // the next call has a flag of its own
    }

    private void settle(Attempt attempt, Throwable failure) {
        if (failure == null) {
            change(() -> rules.acknowledge(attempt));
            return;
        }
        Throwable cause = unwrap(failure);
        String error = Causes.withRoot(cause);
        attempt.refuseOutput();
        Optional<String> outage = options.outageIn(cause);
        if (outage.isPresent()) {
            long askedMs = HandlerUnavailableException.waitMsIn(cause);
            change(() -> rules.await(attempt, outage.get(), askedMs));
            return;
        }
        boolean isStopping = (attempt.attempt() >= options.attempts() || attempt.generation() < 0)
                && executor instanceof HandlerThreads threads
                && threads.isStopping();
        change(() -> rules.fail(attempt, error, cause, isStopping));
    }

    private static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    @Override
    public boolean isActive() {
        return locked(rules::isOwner);
    }

    @Override
    public Optional<String> failure() {
        return locked(rules::failure)
                .or(() -> Optional.ofNullable(positions)
                        .flatMap(Follower::failure)
                        .map(why -> "Consumer " + assignment.name() + " cannot follow the log: " + why))
                .or(() -> checkpoints.flatMap(running -> running.failure(locked(rules::lostBelow))));
    }

    String name() {
        return assignment.name();
    }

    long duplicates() {
        return options.checkpoints().map(CheckpointStore::duplicates).orElse(0L);
    }

    long failedEntries() {
        return locked(rules::failedEntries);
    }

    @Override
    public void request(long entries) {
        if (entries < 1) {
            throw new IllegalArgumentException("Invalid request: expected 1 or more entries, not " + entries);
        }
        change(() -> rules.request(entries));
    }

    @Override
    public long demand() {
        return locked(rules::demand);
    }

    private void noteLoss(Bookmark below) {
        change(() -> rules.noteLoss(below));
    }

    @Override
    public void stop() {
        change(rules::stop);
    }

    @Override
    public void close() {
        stop();
        if (!locked(() -> calls.containsValue(Thread.currentThread()))) {
            try {
                ended.get();
            } catch (ExecutionException e) {
                // The consumer has logged its failure.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public CompletionStage<Void> ended() {
        return ended.copy();
    }

    /** Leaves each request to the consumer's thread, and brings each answer back under the lock. */
    private final class RealSurroundings implements Surroundings {

        private static final int MAX_REPORTS_UNDER_WAY = 2;

        private int reportsUnderWay;

        @Override
        public long nowMs() {
            return RunningConsumer.this.nowMs();
        }

        @Override
        public long wallClockMs() {
            return System.currentTimeMillis();
        }

        @Override
        public void interruptHandler(Attempt attempt) {
            Optional.ofNullable(calls.get(attempt)).ifPresent(Thread::interrupt);
        }

        @Override
        public void readPosition(Consumer<FeedPage> answer, Consumer<Failure> failure) {
            send(() -> log.stream(assignment.positionStream()).readLast(), answer, failure);
        }

        @Override
        public void reread(String streams, Bookmark from, int most, Consumer<Reread> answer, Runnable failure) {
            send(
                    () -> feed(streams).read(from, most, io.replicatedlog.client.Level.LINEARIZABLE),
                    page -> {
                        Set<Long> kept = page.entries().stream()
                                .map(FeedEvent.Entry::offset)
                                .collect(toSet());
                        answer.accept(new Reread(
                                page.next().offset(),
                                page.committed(),
                                offset -> page.erased() && offset >= page.start() && !kept.contains(offset)));
                    },
                    refusal -> {
                        if (refusal.cause() instanceof RefusedException trimmed
                                && trimmed.start().isPresent()) {
                            answer.accept(new Reread(trimmed.start().getAsLong(), Long.MAX_VALUE, offset -> false));
                        } else {
                            failure.run();
                        }
                    });
        }

        /** Reports do not pile up while the log is unreachable. */
        @Override
        public void reportErrors(Map<Long, String> errors) {
            if (reportsUnderWay < MAX_REPORTS_UNDER_WAY) {
                reportsUnderWay++;
                JsonObjectBuilder body = ClientJson.newObject();
                errors.forEach((offset, error) -> body.add(offset.toString(), error));
                send(
                        () -> log.consumerRoutes().post(Consumers.path(name(), "/errors"), body.build()),
                        answer -> reportsUnderWay--,
                        failure -> reportsUnderWay--);
            }
        }

        @Override
        public void append(
                List<Output> output,
                String position,
                Bookmark expected,
                LongConsumer answer,
                Consumer<Failure> failure) {
            String stream = assignment.positionStream();

            Optional<CompletionStage<String>> checkpointed =
                    checkpoints.map(running -> running.before(position, expected, rules.isOwner()));
            send(
                    () -> {
                        LogClient client =
                                log; // its successor would accept a log that was rolled back during the checkpoint
                        Function<String, CompletionStage<Appended>> append = text -> client.appendAll(
                                atomic(output).add(stream, text).expect(stream, expected), withShortKey());
                        return checkpointed
                                .map(stage -> stage.thenCompose(append))
                                .orElseGet(() -> append.apply(position));
                    },
                    first -> answer.accept(first.offset() + output.size()),
                    failure);
        }

        /** The log stores the key with each position, where a UUID would be a sixth of the bytes. */
        private static AppendOptions withShortKey() {
            return new AppendOptions()
                    .key(Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), Character.MAX_RADIX));
        }

        private static AtomicAppend atomic(List<Output> output) {
            Map<String, List<String>> byStream = output.stream()
                    .collect(groupingBy(Output::stream, LinkedHashMap::new, mapping(Output::message, toList())));
            AtomicAppend append = new AtomicAppend();
            for (Map.Entry<String, List<String>> stream : byStream.entrySet()) {
                append = append.addAll(stream.getKey(), stream.getValue());
            }
            return append;
        }

        private <T> void send(Supplier<CompletionStage<T>> request, Consumer<T> answer, Consumer<Failure> failure) {
            tasks.add(() -> {
                CompletionStage<T> result;
                try {
                    result = request.get();
                } catch (IllegalArgumentException e) { // the client knows that the log would refuse a message
                    result = CompletableFuture.failedStage(e);
                }
                result.whenComplete((value, thrown) -> change(
                        thrown == null
                                ? () -> answer.accept(value)
                                : () -> failure.accept(Failure.of(unwrap(thrown)))));
            });
        }

        @Override
        public Optional<String> whyLate() {
            return log.failure();
        }

        @Override
        public void forgetEntries() {
            checkpoints.ifPresent(RunningCheckpoints::forget);
            tasks.add(() -> {
                LogClient outdated = log;
                log = clients.get();
                outdated.close();
            });
        }

        @Override
        public Runnable follow(String streams, Bookmark from, Reader reader) {
            boolean mayDeliver = isAnyThreadAllowed && streams.equals(assignment.streams());
            Consumer<FeedEvent> receiver = streams.equals(assignment.failedStream())
                    ? event -> receiveRecord(reader, event)
                    : event -> receive(
                            reader,
                            () -> reader.accept(event, event instanceof FeedEvent.Entry entry ? entry : null, false),
                            mayDeliver);
            CompletableFuture<Follower> started = new CompletableFuture<>();
            tasks.add(() -> {
                Follower follower = feed(streams).follow(from, receiver);
                started.complete(follower);
                if (streams.equals(assignment.positionStream())) {
                    positions = follower;
                }
                follower.ended().whenComplete((any, thrown) -> {
                    Throwable cause = thrown == null ? new IllegalStateException("Closed") : unwrap(thrown);
                    change(() -> reader.failed(Failure.of(cause)));
                });
            });
            return () -> tasks.add(() -> started.thenAccept(Follower::close));
        }

        private Feed feed(String streams) {
            return hasErasures && streams.equals(assignment.streams())
                    ? log.feed(streams).withErasures()
                    : log.feed(streams);
        }

        /** Reads the entry that a record names. A failure ends the subscription. */
        private void receiveRecord(Reader reader, FeedEvent event) {
            FailedRecord.Original original = event instanceof FeedEvent.Entry entry && reader.wants(entry.offset())
                    ? FailedRecord.parse(entry)
                            .filter(record -> assignment.reads(record.stream()))
                            .map(record -> record.original(log, entry))
                            .orElse(FailedRecord.Original.NONE)
                    : FailedRecord.Original.NONE;
            receive(reader, () -> reader.accept(event, original.entry(), original.isLost()), false);
        }

        /**
         * Blocks the subscription while the reader has no room. The client then stops reading, too.
         *
         * @param mayDeliver true to call the handler on this thread, which is much faster than to wake another one
         */
        private void receive(Reader reader, Runnable event, boolean mayDeliver) {
            Runnable accept = () -> {
                while (!reader.hasRoom()) {
                    blocked = reader;
                    hasRoom.awaitUninterruptibly();
                }
                event.run();
            };
            if (mayDeliver) {
                runOrAbort(() -> deliverFrom(take(accept)));
            } else {
                change(accept);
            }
        }

        @Override
        public void report(Level level, String text, Throwable cause) {
            tasks.add(() -> {
                try {
                    LOG.logp(level, LOG.getName(), null, text, cause);
                } catch (RuntimeException e) { // the logger cannot print an exception of the application
                    LOG.logp(level, LOG.getName(), null, text);
                }
            });
        }
    }
}
