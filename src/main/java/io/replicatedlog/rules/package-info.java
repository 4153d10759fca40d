/**
 * The settings that must be the same on every node: the guards, expiry, retention, revoked tokens and the keys of tokens. The
 * primary names a node that differs, and lifts no rule meanwhile. Page: {@code docs/operate/monitoring.md}.
 */
package io.replicatedlog.rules;
