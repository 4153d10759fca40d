/** The program {@code replicated-log}: one class for each command, listed in {@link io.replicatedlog.cli.Program}. */
package io.replicatedlog.cli;
