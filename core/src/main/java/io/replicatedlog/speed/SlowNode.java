package io.replicatedlog.speed;

import io.replicatedlog.identity.Member;
import java.util.Locale;

/**
 * A node that stays far slower than a majority of the others.
 *
 * @param ms the time that this node has taken for most of the last seconds
 * @param usualMs the time in which a majority of the others does the same
 */
public record SlowNode(Member member, Cause cause, long ms, long usualMs) {

    public enum Cause {
        PROCESS("its timers are late by"),
        DISK("its fsyncs take"),
        NETWORK("its round trips take");

        private final String symptom;

        Cause(String symptom) {
            this.symptom = symptom;
        }

        String symptom() {
            return symptom;
        }

        /** The name in responses and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Such as {@code its fsyncs take 200 ms, against 2 ms on other nodes}. */
    public String describe() {
        return cause.symptom() + " " + ms + " ms, against " + usualMs + " ms on other nodes";
    }
}
