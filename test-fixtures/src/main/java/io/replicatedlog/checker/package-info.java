/** Checks the answers to clients and the logs that nodes show against the guarantees of the log. */
package io.replicatedlog.checker;
