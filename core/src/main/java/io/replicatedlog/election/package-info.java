/**
 * Elections: which node is the primary, and with which log. A node without a heartbeat from a primary starts a pre-vote
 * ({@link io.replicatedlog.election.PreVote}) and then an election ({@link io.replicatedlog.election.Election}),
 * copies the most up-to-date log of the voters, and becomes the primary.
 *
 * <p>Start with {@link io.replicatedlog.election.ElectionRules}, which has the rules in the order of the Raft paper.
 * {@link io.replicatedlog.election.Tenure} decides when a primary goes, and who follows it.
 * {@link io.replicatedlog.election.Leadership} runs both, and is the entry point for other packages.
 * Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.election;
