/**
 * Events as programs send them: a body is decoded into ordinary appends. Start with
 * {@link io.replicatedlog.api.ingest.IngestResource}. Page: {@code docs/develop/ingest.md}.
 */
package io.replicatedlog.api.ingest;
