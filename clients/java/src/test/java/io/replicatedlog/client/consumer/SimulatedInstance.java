package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Attempt.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.logging.Level;

/** A process with the real {@link ConsumerRules}. It calls them as {@link RunningConsumer} does, in virtual time. */
final class SimulatedInstance implements Surroundings {

    /** Decides the fate of requests, answers and events. */
    interface Network {

        Network SOUND = new Network() {};

        default long delayMs() {
            return 1;
        }

        /** Returns whether a request times out, or a subscription breaks. */
        default boolean fails() {
            return false;
        }

        /** Returns whether an answer or an event arrives a second time. */
        default boolean repeats() {
            return false;
        }
    }

    /** Sees what the instance does. */
    interface Observer {

        default void delivered(SimulatedInstance instance, Attempt attempt) {}

        void finished(SimulatedInstance instance, Attempt attempt, boolean isSuccess);

        default void foundUnavailable(SimulatedInstance instance, Attempt attempt) {}

        default void storing(SimulatedInstance writer, List<Output> output, String message) {}

        default void reported(Map<Long, String> errors) {}
    }

    /** May delay and change a position before it is sent. */
    interface BeforeAppend {
        void offer(String position, Bookmark expected, Consumer<String> send);
    }

    final String name;
    final ConsumerOptions options;
    final ConsumerRules rules;
    final List<String> reports = new ArrayList<>();

    /** Calls {@link #finish}, at once or later. A synchronous handler also delays {@link ConsumerRules#returned}. */
    BiConsumer<SimulatedInstance, Attempt> handler = (self, attempt) -> self.finish(attempt, 0, true);

    /** Set for an instance that drops the optional fields of a position, as a consumer in another language may. */
    boolean isOlder;

    Network network = Network.SOUND;
    boolean isAsync;
    boolean isKilled;
    boolean isStopping;
    Runnable onInterrupt = () -> {};
    Runnable onForget = () -> {};
    BeforeAppend beforeAppend = (position, expected, send) -> send.accept(position);
    final long startMs;
    long pausedUntilMs;

    private final Timeline time;
    private final SimulatedLog log;
    private final Observer invariants;
    private long wakeMs = Alarm.NEVER;

    SimulatedInstance(String name, ConsumerOptions options, Timeline time, SimulatedLog log, Observer invariants) {
        this.name = name;
        this.options = options;
        this.time = time;
        this.log = log;
        this.invariants = invariants;
        this.startMs = time.nowMs();
        this.rules = new ConsumerRules(BILLING, options, name, this);
        after(0, () -> {});
    }

    /** Runs a step of this process, once it is not paused. */
    void after(long delayMs, Runnable step) {
        time.after(delayMs, () -> {
            if (time.nowMs() < pausedUntilMs) {
                after(pausedUntilMs - time.nowMs(), step);
            } else if (!isKilled) {
                step.run();
                advance();
            }
        });
    }

    private void advance() {
        long dueMs = rules.advance();
        if (dueMs < wakeMs) {
            wakeMs = dueMs;
            after(dueMs - nowMs(), () -> wakeMs = wakeMs == dueMs ? Alarm.NEVER : wakeMs);
        }
        if (rules.canDeliver()) {
            after(0, this::deliver);
        }
    }

    private void deliver() {
        rules.advance();
        Attempt attempt = rules.deliver();
        if (attempt != null) {
            invariants.delivered(this, attempt);
            handler.accept(this, attempt);
            if (isAsync) {
                rules.returned(attempt);
            }
        }
    }

    void stop() {
        after(0, () -> {
            isStopping = true;
            rules.stop();
        });
    }

    /** Runs a request at the log, once that is there. */
    private void atLog(Runnable request) {
        time.after(network.delayMs(), () -> whenThere(request));
    }

    private void whenThere(Runnable request) {
        if (log.awayMs() > 0) {
            time.after(log.awayMs() + network.delayMs(), () -> whenThere(request));
        } else {
            request.run();
        }
    }

    /** Ends an attempt after a time. */
    void finish(Attempt attempt, long durationMs, boolean isSuccess) {
        Runnable settle = () -> {
            if (isSuccess) {
                rules.acknowledge(attempt);
            } else {
                rules.fail(attempt, "no luck", null, false);
            }
        };
        after(durationMs, () -> {
            invariants.finished(this, attempt, isSuccess);
            if (!isAsync) {
                rules.returned(attempt);
            }
            answer(0, settle);
        });
    }

    /** Ends an attempt after a time, because the handler is unavailable. */
    void findUnavailable(Attempt attempt, long durationMs, long askedMs) {
        after(durationMs, () -> {
            invariants.foundUnavailable(this, attempt);
            if (!isAsync) {
                rules.returned(attempt);
            }
            answer(0, () -> rules.await(attempt, "no database", askedMs));
        });
    }

    private void answer(long delayMs, Runnable answer) {
        if (delayMs == 0) {
            answer.run();
        } else {
            after(delayMs, answer);
        }
        if (network.repeats()) {
            after(delayMs + network.delayMs(), answer);
        }
    }

    private void fail(Consumer<Failure> failure, Failure.Kind kind) {
        answer(network.delayMs(), () -> failure.accept(new Failure(kind, new IllegalStateException(kind.name()))));
    }

    @Override
    public long nowMs() {
        return time.nowMs() - startMs;
    }

    @Override
    public long wallClockMs() {
        return time.nowMs();
    }

    @Override
    public void interruptHandler(Attempt attempt) {
        onInterrupt.run();
    }

    @Override
    public void readPosition(Consumer<FeedPage> answer, Consumer<Failure> failure) {
        atLog(() -> {
            FeedPage last = log.readLast();
            FeedPage page = new FeedPage(
                    last.entries().stream().map(this::asKnown).toList(),
                    last.next(),
                    false,
                    last.start(),
                    last.committed());
            if (network.fails()) {
                fail(failure, Failure.Kind.UNKNOWN);
            } else {
                answer(network.delayMs(), () -> answer.accept(page));
            }
        });
    }

    @Override
    public void reread(String streams, Bookmark from, int most, Consumer<Reread> answer, Runnable failure) {
        atLog(() -> {
            long end = log.entries.stream()
                    .skip(from.offset())
                    .filter(entry -> entry.stream().startsWith(streams.replace("*", "")))
                    .skip(most)
                    .mapToLong(FeedEvent.Entry::offset)
                    .findFirst()
                    .orElse(log.end());
            Reread page = new Reread(end, log.end(), Set.copyOf(log.erased)::contains);
            boolean fails = network.fails() || !from.logId().equals(log.id);
            after(network.delayMs(), fails ? failure : () -> answer.accept(page));
        });
    }

    @Override
    public void reportErrors(Map<Long, String> errors) {
        if (!isOlder && !network.fails()) {
            atLog(() -> invariants.reported(errors));
        }
    }

    private String asKnown(String position) {
        return isOlder
                ? position.replaceAll(
                        ",\"(aware\":\"[^\"]*\"|inARow\":\\d+|(aside|closed|retryOnly|failing)\":\\[[^]]*])", "")
                : position;
    }

    private FeedEvent.Entry asKnown(FeedEvent.Entry entry) {
        return new FeedEvent.Entry(
                entry.logId(), entry.offset(), 0, entry.timestamp(), entry.stream(), asKnown(entry.message()));
    }

    @Override
    public void forgetEntries() {
        onForget.run();
    }

    @Override
    public void append(
            List<Output> output, String position, Bookmark expected, LongConsumer answer, Consumer<Failure> failure) {
        beforeAppend.offer(position, expected, text -> send(output, text, expected, answer, failure));
    }

    /** A late answer is also what a repeated key gets: the first outcome, whatever has happened since. */
    private void send(
            List<Output> output, String position, Bookmark expected, LongConsumer answer, Consumer<Failure> failure) {
        boolean timesOut = network.fails();
        if (timesOut) { // the log receives the request before that, afterwards or never
            fail(failure, Failure.Kind.UNKNOWN);
            if (network.repeats()) {
                return;
            }
        }
        atLog(() -> {
            Optional<Failure.Kind> refusal = log.check(output, expected);
            if (refusal.isEmpty()) {
                invariants.storing(this, output, asKnown(position));
                output.forEach(one -> log.append(one.stream(), one.message()));
                long offset = log.append(BILLING.positionStream(), asKnown(position));
                if (!timesOut) {
                    answer(network.delayMs(), () -> answer.accept(offset));
                }
            } else if (!timesOut) {
                fail(failure, refusal.get());
            }
        });
    }

    @Override
    public Optional<String> whyLate() {
        return Optional.empty();
    }

    @Override
    public Runnable follow(String streams, Bookmark from, Reader reader) {
        Feed feed = new Feed(streams.replace("*", ""), from, reader);
        log.followers.add(feed);
        feed.run();
        return () -> log.followers.remove(feed);
    }

    /** A subscription at a node that may lag. One that is cancelled still sends the events that were under way. */
    private final class Feed implements Runnable {
        private final String prefix;
        private final String logId;
        private final Reader reader;
        private int next;
        private boolean isDue;

        Feed(String prefix, Bookmark from, Reader reader) {
            this.prefix = prefix;
            this.logId = from.logId();
            this.reader = reader;
            this.next = (int) from.offset();
        }

        @Override
        public void run() {
            if (!isDue) {
                isDue = true;
                int end = log.end();
                after(network.delayMs(), () -> send(end));
            }
        }

        private void send(int end) {
            if (!logId.equals(log.id) || network.fails() && network.fails()) {
                fail(reader::failed, logId.equals(log.id) ? Failure.Kind.UNKNOWN : Failure.Kind.REPLACED);
                return;
            }
            if (next < log.start) {
                boolean isReported = next > 0; // from 0, a node is silent about a stream that it has forgotten
                next = log.start;
                if (isReported) {
                    reader.accept(new FeedEvent.Trimmed(new Bookmark(logId, next)), null, false);
                }
            }
            while (next < end && reader.hasRoom()) {
                FeedEvent.Entry entry = asKnown(log.entries.get(next++));
                boolean isOurs = entry.stream().startsWith(prefix) && !log.erased.contains(entry.offset());
                FeedEvent event = isOurs ? entry : new FeedEvent.Progress(entry.bookmark());
                FeedEvent.Entry toHandle = !isOurs
                        ? null
                        : prefix.equals(BILLING.failedStream())
                                ? log.entries.get((int)
                                        FailedRecord.parse(entry).orElseThrow().offset())
                                : entry;
                answer(0, () -> reader.accept(event, toHandle, false));
            }
            isDue = false;
            if (next < log.end() && log.followers.contains(this)) {
                run();
            }
        }
    }

    @Override
    public void report(Level level, String text, Throwable cause) {
        reports.add(level + " " + text);
    }
}
