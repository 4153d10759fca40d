/** Runs the outbox and the mirror inside a service, on its pool. Page: {@code docs/develop/java-frameworks.md}. */
package io.replicatedlog.postgres.service;
