/**
 * The connection of a subscription to one node: server-sent events, or pages behind a proxy that buffers them.
 * Not exported: any release may change this package.
 */
package io.replicatedlog.client.internal.events;
