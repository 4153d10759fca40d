package io.replicatedlog.client.internal.threads;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/**
 * Completes stages in the order of their results, on the thread that has received the answer.
 *
 * <p>The JDK lets this thread also run the actions of futures that the application has built on a stage, such as {@code allOf}. These
 * actions may block. So they get a thread that serves no connection, and another thread continues if they keep it.
 *
 * <p>Thread-safe: guarded by its own monitor, which is free while a stage completes.
 */
public final class Completions {

    /** The longest time for which an action of the application delays the next stages. */
    private static final long MAX_DELAY_MS = 50;

    private final Callbacks callbacks;
    private final Executor own;
    private final Time time;

    /** The stages that have a result. The first one may be complete already. */
    private final Deque<CallStage<?>> decided = new ArrayDeque<>();

    /** Set if completing the stages runs code of the application. */
    private boolean hasActions;

    /** @param own the threads of the client */
    public Completions(Callbacks callbacks, Executor own, Time time) {
        this.callbacks = callbacks;
        this.own = own;
        this.time = time;
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    /**
     * Fixes the result of a stage. Runs no code of the application, so the caller may hold a lock. {@link #publish} must follow.
     *
     * @param failure {@code null} for a value
     */
    public synchronized <T> void decide(CallStage<T> stage, T value, Throwable failure) {
        if (stage.decide(value, failure)) {
            decided.add(stage);
            hasActions |= stage.getNumberOfDependents() > (stage.isAwaited() ? 1 : 0);
        }
    }

    /**
     * Completes the decided stages, and starts their callbacks.
     *
     * @param afterwards runs at least once, when the stages are complete
     */
    public void publish(Runnable afterwards) {
        boolean mayBlock;
        synchronized (this) {
            mayBlock = hasActions;
        }
        if (mayBlock) {
            own.execute(() -> publishHere(afterwards));
        } else {
            publishHere(afterwards);
        }
    }

    private void publishHere(Runnable afterwards) {
        boolean mayDelayOthers;
        synchronized (this) {
            mayDelayOthers = hasActions || decided.size() > 1;
        }
        Runnable cancelRelief = mayDelayOthers ? time.after(MAX_DELAY_MS, () -> publishHere(afterwards)) : () -> {};
        completeDecided();
        cancelRelief.run();
        afterwards.run();
        callbacks.start();
    }

    /** Completes the decided stages on this thread. Several threads may do so at once, and none skips a stage. */
    void completeDecided() {
        for (CallStage<?> stage = after(null); stage != null; stage = after(stage)) {
            Callbacks.run(stage::publish);
        }
    }

    private synchronized CallStage<?> after(CallStage<?> completed) {
        if (decided.peek() == completed) {
            decided.poll();
        }
        hasActions &= !decided.isEmpty();
        return decided.peek();
    }
}
