/** Each shipped alert fires from its real cause: a test provokes the fault, and {@code promtool} evaluates the nodes' own metrics. */
package io.replicatedlog.system.alerts;
