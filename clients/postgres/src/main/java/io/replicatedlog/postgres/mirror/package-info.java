/** From the log into a table, exactly once. Start with {@link io.replicatedlog.postgres.mirror.Mirror}. */
package io.replicatedlog.postgres.mirror;
