/** Runs the outbox and the mirror inside a service, on its pool. Page: {@code docs/reference/service-settings.md}. */
package io.replicatedlog.postgres.service;
