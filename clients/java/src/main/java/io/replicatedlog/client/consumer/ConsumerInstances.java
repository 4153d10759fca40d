package io.replicatedlog.client.consumer;

import static java.util.stream.Collectors.toMap;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.internal.http.NoAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The running consumers of one client. Applications call {@link LogClient#consume} instead. Thread-safe. */
public final class ConsumerInstances {

    private final Supplier<LogClient> clients;
    private final Supplier<Executor> executors;
    private final boolean isAnyThreadAllowed;

    /** Guarded by the monitor, as is {@link #isClosed}. */
    private final Set<RunningConsumer> running = new HashSet<>();

    private boolean isClosed;

    /** The failures that have ended consumers, until their names start again. */
    private final Map<String, String> fatal = new ConcurrentHashMap<>();

    /**
     * @param clients creates a client for each consumer, so that a position waits behind no other append
     * @param executors provides the executor of each handler, which must not run a task on the calling thread
     * @param isAnyThreadAllowed true if a handler may also run on any other thread of the client
     */
    public ConsumerInstances(Supplier<LogClient> clients, Supplier<Executor> executors, boolean isAnyThreadAllowed) {
        this.isAnyThreadAllowed = isAnyThreadAllowed;
        this.clients = clients;
        this.executors = executors;
    }

    /** @see LogClient#consume(String, String, ConsumerOptions, EntryHandler) */
    public LogConsumer start(String name, String streams, ConsumerOptions options, EntryHandler handler) {
        Objects.requireNonNull(handler, "handler");
        return startAsync(name, streams, options, entry -> {
            handler.handle(entry);
            return RunningConsumer.ACKNOWLEDGED;
        });
    }

    /** @see LogClient#consumeAsync */
    public synchronized LogConsumer startAsync(
            String name, String streams, ConsumerOptions options, AsyncEntryHandler handler) {
        Assignment assignment = new Assignment(name, streams);
        Objects.requireNonNull(options, "options");
        Objects.requireNonNull(handler, "handler");
        if (isClosed) {
            throw new IllegalStateException("The client is closed");
        }
        RunningConsumer consumer = new RunningConsumer(
                assignment, options, instanceName(), clients, executors.get(), isAnyThreadAllowed, handler);
        consumer.start();
        running.add(consumer);
        fatal.remove(name);
        consumer.ended().whenComplete((any, failure) -> {
            if (failure != null) {
                fatal.put(name, "It has ended: " + NoAnswer.unwrap(failure));
            }
            forget(consumer);
        });
        return consumer;
    }

    /** @see LogClient#failedEntries */
    public Map<String, Long> failedEntries() {
        return running().stream()
                .collect(toMap(RunningConsumer::name, RunningConsumer::failedEntries, Math::max, TreeMap::new));
    }

    /** @see LogClient#droppedDuplicates */
    public Map<String, Long> duplicates() {
        return running().stream()
                .filter(consumer -> consumer.duplicates() > 0)
                .collect(toMap(RunningConsumer::name, RunningConsumer::duplicates, Long::sum, TreeMap::new));
    }

    /** @see LogClient#consumerFailures */
    public Map<String, String> failures() {
        Map<String, String> failures = new TreeMap<>(fatal);
        running().forEach(consumer -> consumer.failure().ifPresent(why -> failures.put(consumer.name(), why)));
        return failures;
    }

    private synchronized List<RunningConsumer> running() {
        return List.copyOf(running);
    }

    private synchronized void forget(LogConsumer consumer) {
        running.remove(consumer);
    }

    /** Returns a unique name by which an operator finds the process. Asks no name server. */
    private static String instanceName() {
        String host = hostName();
        return (host.matches("\\p{Graph}{1,253}") ? host + "/" : "")
                + ProcessHandle.current().pid() + "/"
                + UUID.randomUUID().toString().substring(24);
    }

    /** Returns an empty text if the name is unknown. Under systemd, no variable has the name. */
    private static String hostName() {
        String exported =
                System.getenv().getOrDefault("HOSTNAME", System.getenv().getOrDefault("COMPUTERNAME", ""));
        if (!exported.isEmpty()) {
            return exported;
        }
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return ""; // only Linux has the file
        }
    }

    /**
     * {@linkplain LogConsumer#close Closes} all consumers, and starts no further one.
     *
     * @return completes when all have ended, which is later only if a handler is the caller, or the caller is interrupted
     */
    public CompletionStage<Void> close() {
        List<LogConsumer> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(running);
        }
        all.forEach(LogConsumer::stop);
        all.forEach(LogConsumer::close);
        return CompletableFuture.allOf(all.stream()
                        .map(consumer -> consumer.ended().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null); // each consumer has reported its own
    }
}
