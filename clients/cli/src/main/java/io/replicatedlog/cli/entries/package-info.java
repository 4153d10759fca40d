/** The parts of {@code append} and {@code read}: imported lines, the outcomes of appends, and the entries of a backup. */
package io.replicatedlog.cli.entries;
