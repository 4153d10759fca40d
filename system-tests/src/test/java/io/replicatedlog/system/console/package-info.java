/** The console in a real browser. */
package io.replicatedlog.system.console;
