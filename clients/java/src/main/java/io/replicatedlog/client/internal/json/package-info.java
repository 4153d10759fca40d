/** Reads and writes JSON text, for the client and its consumers. Not exported: any release may change this package. */
package io.replicatedlog.client.internal.json;
