/**
 * The settings that must be the same on every node: the guards, expiry, retention, revoked tokens and the keys of tokens. The
 * primary names a node that differs. Page: {@code docs/operate/monitoring.md}.
 */
package io.replicatedlog.rules;
