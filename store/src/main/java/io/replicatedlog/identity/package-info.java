/**
 * The state that a node stores beside its log: its vote, its epoch and the members. Also the position of its log, which
 * elections compare. Plain Java.
 *
 * <p>Start with {@link io.replicatedlog.identity.Identity}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.identity;
