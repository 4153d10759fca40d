/**
 * Elections: which node is the primary, and with which log. Start with {@link io.replicatedlog.election.ElectionRules}, which has a
 * failover from top to bottom.
 *
 * <p>{@link io.replicatedlog.election.Leadership} is the entry point for other packages. It turns what happens into events, and
 * {@link io.replicatedlog.election.EventLoop} passes them to the state machine {@link io.replicatedlog.election.LeadershipRules}, one at a
 * time. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.election;
