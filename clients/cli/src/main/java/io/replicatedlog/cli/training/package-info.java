/** Makes Java's ahead-of-time (AOT) caches for nodes and commands, on a scratch cluster. {@code aot-cache.sh} finds them. */
package io.replicatedlog.cli.training;
