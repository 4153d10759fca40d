/**
 * The client's threads and clock, and the order in which stages complete and callbacks run.
 * Not exported: any release may change this package.
 */
package io.replicatedlog.client.internal.threads;
