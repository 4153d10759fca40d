/** A third-party application that stores its orders in the log; the test of the client's beans deploys it. */
package io.replicatedlog.system.operation.orders;
