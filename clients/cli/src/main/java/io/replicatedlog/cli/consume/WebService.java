package io.replicatedlog.cli.consume;

import io.replicatedlog.cli.consume.ServiceConnection.Answer;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;

/**
 * Sends requests to a web service, and decides whether a missing answer counts against the entry. It must count for an entry that crashes
 * the service. It must not finally count if the service answers nothing at all, nor for a connection that was lost while it was idle,
 * nor for the other entries in a crash. So the last attempt counts only if the service has answered a probe just before it. Thread-safe.
 */
final class WebService implements AutoCloseable {

    /** The time in which the other requests of a crash fail. */
    private static final long SAME_CRASH_MS = 500;

    private static final Duration MAX_PROBE = Duration.ofSeconds(10);

    /** Some servers send this status before they close an idle connection. */
    private static final int IDLE_TOO_LONG = 408;

    private final ServiceUrl url;
    private final SSLSocketFactory tls;
    private final Duration limit;
    private final int attempts;

    private final Deque<ServiceConnection> idle = new ConcurrentLinkedDeque<>();

    /** By stream, because a stream continues with the same entry. */
    private final Map<String, Doubt> doubts = new ConcurrentHashMap<>();

    /** A request that must be alone takes the lock for writing. */
    private final ReadWriteLock turns = new ReentrantReadWriteLock();

    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicLong unanswered = new AtomicLong();

    /** Why the next request of a stream needs care. Either one takes a new connection. */
    private enum Doubt {
        UNANSWERED,
        NOT_ALONE
    }

    WebService(ServiceUrl url, SSLSocketFactory tls, Duration limit, int attempts) {
        this.url = url;
        this.tls = tls;
        this.limit = limit;
        this.attempts = attempts;
    }

    /** @throws HandlerUnavailableException if the request does not count as an attempt */
    Answer send(ClassicHttpRequest request, Delivery entry) throws Unhandled, InterruptedException {
        Doubt doubt = doubts.get(entry.stream());
        boolean isLast = entry.attempt() >= attempts;
        Lock turn = doubt == Doubt.NOT_ALONE ? turns.writeLock() : turns.readLock();
        turn.lockInterruptibly();
        long unansweredBefore = unanswered.get();
        underWay.incrementAndGet();
        boolean wasAnswering = false;
        IOException failure;
        try {
            wasAnswering = isLast && doubt != null && answersAProbe();
            Answer answer = send(request, entry.stream());
            doubts.remove(entry.stream());
            return answer;
        } catch (IOException e) {
            failure = e;
            unanswered.incrementAndGet();
        } catch (HandlerUnavailableException e) {
            unanswered.incrementAndGet();
            throw e;
        } finally {
            underWay.decrementAndGet();
            turn.unlock();
        }
        String why = "no complete answer from " + url.authority()
                + (failure instanceof SocketTimeoutException
                        ? " within " + limit.toSeconds() + " s (--handler-timeout)"
                        : ": " + ServiceConnection.cause(failure));
        if (!isLast) {
            doubts.put(entry.stream(), Doubt.UNANSWERED);
            throw new Unhandled(why, failure);
        }
        if (doubt != Doubt.NOT_ALONE && hasHitOthers(unansweredBefore)) {
            doubts.put(entry.stream(), Doubt.NOT_ALONE);
            throw new HandlerUnavailableException("no answer from " + url.authority() + " to several requests");
        }
        if (!wasAnswering) {
            doubts.putIfAbsent(entry.stream(), Doubt.UNANSWERED);
            throw new HandlerUnavailableException(why, failure);
        }
        doubts.remove(entry.stream());
        throw new Unhandled(why, failure);
    }

    /** Any status will do. The method OPTIONS changes nothing. */
    private boolean answersAProbe() {
        try (ServiceConnection connection = ServiceConnection.open(url, tls, limit)) {
            connection.send(url.request("OPTIONS"), limit.compareTo(MAX_PROBE) < 0 ? limit : MAX_PROBE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean hasHitOthers(long unansweredBefore) throws InterruptedException {
        if (underWay.get() > 0) {
            Thread.sleep(SAME_CRASH_MS);
        }
        return unanswered.get() > unansweredBefore + 1;
    }

    private Answer send(ClassicHttpRequest request, String stream) throws IOException {
        ServiceConnection reused = doubts.containsKey(stream) ? null : idle.pollFirst();
        if (reused != null && !reused.isFit()) {
            reused.close();
            closeIdle(); // the others are older
        } else if (reused != null) {
            try {
                Answer answer = send(request, reused);
                if (answer.status() != IDLE_TOO_LONG) {
                    return answer;
                }
            } catch (IOException e) {
                if (e instanceof SocketTimeoutException) {
                    closeIdle(); // they may be lost in the same way
                    throw e;
                }
                if (reused.hasHeard() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                doubts.put(stream, Doubt.UNANSWERED); // if the service is gone now, this entry may be the cause
            }
        }
        ServiceConnection fresh = ServiceConnection.open(url, tls, limit);
        ServiceConnection oldest = idle.pollLast(); // so there are no more connections than parallel requests
        if (oldest != null) {
            oldest.close();
        }
        return send(request, fresh);
    }

    private Answer send(ClassicHttpRequest request, ServiceConnection connection) throws IOException {
        try {
            return connection.send(request, limit);
        } finally {
            if (connection.isReusable()) {
                idle.addFirst(connection);
            } else {
                connection.close();
            }
        }
    }

    private void closeIdle() {
        for (ServiceConnection next = idle.pollLast(); next != null; next = idle.pollLast()) {
            next.close();
        }
    }

    @Override
    public void close() {
        closeIdle();
    }
}
