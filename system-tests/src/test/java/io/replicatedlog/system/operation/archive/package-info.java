/** A third-party application that produces its own client of the log; the test of the client's beans deploys it. */
package io.replicatedlog.system.operation.archive;
