package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;

/**
 * The condition of a deletion, or of a change of the rules: it was checked against the rules below an end of the log, so it happens only
 * in the same epoch, and only if no later entry changes them.
 */
public record RulesMark(Epoch epoch, long end) {}
