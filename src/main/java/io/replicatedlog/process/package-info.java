/** What a node knows about its own process: its version, and its limit of open files. */
package io.replicatedlog.process;
