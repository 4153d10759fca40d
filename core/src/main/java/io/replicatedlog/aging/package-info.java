/** Measures the ages of a node's entries, and learns them from the other nodes. Retention, {@code keep}, expiry and idempotency keys use them. */
package io.replicatedlog.aging;
