/** The calls of commands to nodes, and their options. Start with {@link io.replicatedlog.cli.calls.Connection}. */
package io.replicatedlog.cli.calls;
