/** The parts of commands that move entries: imported lines, the outcomes of appends, and the entries of a backup. */
package io.replicatedlog.cli.entries;
