/**
 * The certificates of a node: reads them, follows their renewal, and gives them to the clients that call other nodes.
 *
 * <p>Start with {@link io.replicatedlog.tls.TlsStores}. Page: {@code docs/operate/security.md}.
 */
package io.replicatedlog.tls;
