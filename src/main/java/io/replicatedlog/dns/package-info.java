/**
 * Keeps the addresses of the other members, so that calls between nodes work while DNS fails or hangs. {@link
 * io.replicatedlog.dns.HostAddresses} has the rule, and {@link io.replicatedlog.dns.JdkResolver} applies it to every client in the
 * process. URLs keep their names, so TLS and proxies see no difference.
 */
package io.replicatedlog.dns;
