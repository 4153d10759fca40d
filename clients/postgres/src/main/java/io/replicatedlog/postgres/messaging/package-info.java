/**
 * Exactly-once messaging between services: {@link io.replicatedlog.postgres.messaging.Outbox} sends events from a transaction, and
 * {@link io.replicatedlog.postgres.messaging.Inbox} handles each event in one. Page: {@code docs/develop/inbox.md}.
 */
package io.replicatedlog.postgres.messaging;
