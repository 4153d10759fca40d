/**
 * The files of one node: {@link io.replicatedlog.log.disk.Disk} defines which writes survive a crash, and
 * {@link io.replicatedlog.log.disk.DirectoryDisk} implements it with a directory. The simulation has its own disk.
 */
package io.replicatedlog.log.disk;
