package io.replicatedlog.simulation;

import java.util.Random;

/**
 * The ages of a run, in milliseconds. Each is a whole number of seconds.
 *
 * @param trimMs of retention, or else of {@code keep}, against which an operator keeps trying to trim everything
 * @param expireMs of the stream {@link #EXPIRING}
 * @param keyMs of idempotency keys
 * @param archiveMs for which an archive keeps erased messages
 */
record AgeRules(boolean hasRetention, long trimMs, long expireMs, long keyMs, long archiveMs) {

    static final String EXPIRING = "mail";
    static final long LONGEST_MS = 8_000;

    static AgeRules draw(Random random) {
        return new AgeRules(random.nextBoolean(), ms(random, 5), ms(random, 2), ms(random, 2), ms(random, 2));
    }

    private static long ms(Random random, int leastSeconds) {
        return 1_000 * random.nextLong(leastSeconds, LONGEST_MS / 1_000 + 1);
    }

    void configure(Node node) {
        node.configure(hasRetention ? "replicatedlog.retention" : "replicatedlog.keep", trimMs / 1_000 + "s");
        node.configure("replicatedlog.expire", EXPIRING + "=" + expireMs / 1_000 + "s");
        node.configure("replicatedlog.idempotency-ms", keyMs);
    }
}
