package io.replicatedlog.dns;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A name service that gives every name the same addresses, and fails if it has none. */
final class SampleResolver implements Resolver {

    final List<String> lookedUp = new ArrayList<>();
    final List<String> evicted = new ArrayList<>();

    private List<InetAddress> addresses = List.of();

    static List<InetAddress> addresses(String... literals) {
        return Stream.of(literals).map(SampleResolver::address).toList();
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    void returns(String... literals) {
        addresses = addresses(literals);
    }

    void fails() {
        addresses = List.of();
    }

    @Override
    public List<InetAddress> lookUp(String host) throws UnknownHostException {
        lookedUp.add(host);
        if (addresses.isEmpty()) {
            throw new UnknownHostException("no name server");
        }
        return addresses;
    }

    @Override
    public void evict(String host) {
        evicted.add(host);
    }
}
