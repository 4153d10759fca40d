/** Other programs send events to real nodes, and read them. Page: {@code docs/develop/ingest.md}. */
package io.replicatedlog.system.producers;
