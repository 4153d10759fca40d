package io.replicatedlog.client.consumer;

import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The records in {@code failed:NAME} that are done, and those that an operator has asked for. Immutable.
 *
 * @param retried the records below this offset are delivered again, or dismissed
 * @param closed further such records
 * @param retryUntil asks for all other records below this offset; 0 for none
 * @param retryOnly asks for these records, too
 */
record RetryPlan(long retried, NavigableSet<Long> closed, long retryUntil, NavigableSet<Long> retryOnly) {

    static final RetryPlan NONE = doneBelow(0);

    RetryPlan {
        retryUntil = retryUntil > retried ? retryUntil : 0;
        closed = new TreeSet<>(closed.tailSet(retried, true));
        retryOnly = new TreeSet<>(retryOnly.tailSet(Math.max(retried, retryUntil), true));
        retryOnly.removeAll(closed);
    }

    static RetryPlan doneBelow(long offset) {
        return new RetryPlan(offset, Collections.emptyNavigableSet(), 0, Collections.emptyNavigableSet());
    }

    boolean isAsked() {
        return retryUntil > 0 || !retryOnly.isEmpty();
    }

    /** Returns the offset at which the retry continues. */
    long from() {
        return retryUntil > 0 || retryOnly.isEmpty() ? retried : retryOnly.first();
    }

    /** Returns the offset after the last wanted record. */
    long until() {
        return retryOnly.isEmpty() ? retryUntil : retryOnly.last() + 1;
    }

    boolean wants(long record) {
        return record >= retried && record < retryUntil ? !closed.contains(record) : retryOnly.contains(record);
    }

    /** Returns the plan once the wanted records below an offset are done. */
    RetryPlan after(long next) {
        NavigableSet<Long> done = new TreeSet<>(closed);
        done.addAll(retryOnly.headSet(next));
        return new RetryPlan(Math.max(retried, Math.min(next, retryUntil)), done, retryUntil, retryOnly);
    }
}
