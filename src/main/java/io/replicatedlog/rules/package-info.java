/**
 * The settings that must be the same on every node: protection, expiry, retention and revoked tokens. The primary names a node that
 * differs. Page: {@code docs/monitoring.md}.
 */
package io.replicatedlog.rules;
