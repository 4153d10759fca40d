/**
 * The files of this node: opens, monitors and repairs the log, and stores the node's
 * {@link io.replicatedlog.identity.Identity}. Only this package writes the identity.
 *
 * <p>Start with {@link io.replicatedlog.storage.Storage}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.storage;
