/** From a table into the log, exactly once. Start with {@link io.replicatedlog.postgres.outbox.Relay}. */
package io.replicatedlog.postgres.outbox;
