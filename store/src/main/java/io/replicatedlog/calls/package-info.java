/** HTTP requests of commands to nodes, with the JDK alone. Backups and the command line share them. */
package io.replicatedlog.calls;
