package io.replicatedlog.heartbeat;

import io.replicatedlog.identity.Member;

/**
 * The result of one heartbeat, or another sign of life of a member; also reported if its health has not changed.
 *
 * @param before the health before this event
 * @param after the health after this event
 */
public record Heartbeat(Member member, Health before, Health after) {}
