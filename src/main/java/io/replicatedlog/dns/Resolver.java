package io.replicatedlog.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** The name service of the system. Thread-safe. */
interface Resolver {

    /**
     * Asks the name service, without a cache. May block for many seconds.
     *
     * @return at least one address
     */
    List<InetAddress> lookUp(String host) throws UnknownHostException;

    /** Removes a name from the JDK's cache, because its addresses have changed. Does not block. */
    void evict(String host);
}
