/**
 * Deletes old entries. {@link io.replicatedlog.retention.Retention} trims the primary's log to the configured size and
 * age; the secondaries receive the new start with the next batch.
 *
 * <p>Page: {@code docs/operate/retention.md}.
 */
package io.replicatedlog.retention;
