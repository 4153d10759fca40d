/** Decides which errors a node cannot survive. Every package of the server may use it. */
package io.replicatedlog.fatal;
