/** The names and prefixes of streams. Not exported: any release may change this package. */
package io.replicatedlog.client.internal.streams;
