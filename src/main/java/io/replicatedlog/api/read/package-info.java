/** The routes that read: pages, lines, server-sent events and backups. */
package io.replicatedlog.api.read;
