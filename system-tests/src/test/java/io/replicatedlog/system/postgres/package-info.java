/** The outbox, the mirror, and erasures that reach copies: the jar with real nodes and real servers of PostgreSQL. */
package io.replicatedlog.system.postgres;
