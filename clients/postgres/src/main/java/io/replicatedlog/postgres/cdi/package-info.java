/** Makes the inbox and the typed outbox injectable with CDI, on Jakarta Transactions. Page: {@code docs/develop/liberty.md}. */
package io.replicatedlog.postgres.cdi;
