/**
 * Decides what may be deleted. {@code LoggedRules} reads the rules from this node's log, and a {@code Policy} joins them with the node's
 * settings. The primary appends operators' changes ({@code RuleRequests}), and its own entries ({@code RuleUpkeep}).
 *
 * <p>Page: {@code docs/operate/rules.md}.
 */
package io.replicatedlog.policy;
