package io.replicatedlog.heartbeat;

/** The health of a secondary, from its heartbeats. */
public enum Health {
    /** The secondary answered the last heartbeat. */
    HEALTHY,
    /** The secondary missed the last heartbeat, or has not answered any yet. The primary still sends it entries. */
    SUSPECTED,
    /**
     * The secondary missed {@value MemberHealth#MISSES_UNTIL_UNHEALTHY} heartbeats in a row, or was down at two in a
     * row. The primary sends it nothing until it answers.
     */
    UNHEALTHY
}
