/** Selects entries by their messages and writers, and writes them as rows for a spreadsheet. A node and the commands share these rules. */
package io.replicatedlog.search;
