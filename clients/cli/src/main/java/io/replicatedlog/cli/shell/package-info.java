/** The surroundings of a command: its input, its output, its failure and its end. Start with {@link io.replicatedlog.cli.shell.Shell}. */
package io.replicatedlog.cli.shell;
