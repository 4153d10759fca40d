/**
 * The rules that a log carries in its stream {@code log:rules}: each {@link io.replicatedlog.rulebook.Rule}, the
 * {@linkplain io.replicatedlog.rulebook.RulesEntry entries} that change them, and the {@link io.replicatedlog.rulebook.RuleBook} that
 * those add up to, on a node as in an archive. Page: {@code docs/operate/rules.md}.
 */
package io.replicatedlog.rulebook;
