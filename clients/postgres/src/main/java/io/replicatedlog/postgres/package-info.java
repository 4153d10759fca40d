/**
 * What the outbox and the mirror share: the connection to PostgreSQL, the names of tables, and the wait through an outage. Start with
 * {@link io.replicatedlog.postgres.Work}.
 */
package io.replicatedlog.postgres;
