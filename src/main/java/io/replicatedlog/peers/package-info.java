/** The MicroProfile REST clients with which a node calls the others. Start with {@link io.replicatedlog.peers.PeerClient}. */
package io.replicatedlog.peers;
