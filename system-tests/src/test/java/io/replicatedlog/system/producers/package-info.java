/** Other programs send events to real nodes, and read them. Page: {@code docs/collect-events.md}. */
package io.replicatedlog.system.producers;
