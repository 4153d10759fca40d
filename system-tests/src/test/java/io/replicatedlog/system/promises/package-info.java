/**
 * The guarantees of README, one scenario each: order, write concerns, durability, recovery, quorum, reads, retries, and the
 * information in errors.
 */
package io.replicatedlog.system.promises;
