/**
 * HTTP utilities for all resources: limited request bodies, strict JSON, problem documents, and detection of
 * disconnected clients. Independent of the log's API.
 *
 * <p>Start with {@link io.replicatedlog.http.Problem}. Page: {@code docs/reference/http-api.md}.
 */
package io.replicatedlog.http;
