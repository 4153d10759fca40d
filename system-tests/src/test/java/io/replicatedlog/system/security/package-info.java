/**
 * Access control: tokens of clients, the secret between nodes, limits for unauthenticated requests, TLS.
 */
package io.replicatedlog.system.security;
