package io.replicatedlog.dns;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Wraps the JDK's resolver, so that every client in this process gets the kept addresses of members. Other names pass through.
 *
 * <p>This needs reflection, because no public API does the job. Neither the JDK's HTTP client nor the REST client accepts a
 * resolver. {@code InetAddressResolverProvider} needs a class on the system class path, and {@code
 * networkaddress.cache.stale.ttl} blocks a caller for each lookup that hangs. Thread-safe.
 */
final class JdkResolver implements Resolver {

    private final Field installed;
    private final InetAddressResolver original;
    private final LookupPolicy platformPolicy;
    private final Map<?, ?> cache;

    /** @throws ReflectiveOperationException if this version of Java has other internals, or does not open {@code java.net} */
    JdkResolver() throws ReflectiveOperationException {
        cache = (Map<?, ?>) field("cache").get(null);
        installed = field("resolver");
        original = (InetAddressResolver)
                opened(InetAddress.class.getDeclaredMethod("resolver")).invoke(null);
        platformPolicy = (LookupPolicy) field("PLATFORM_LOOKUP_POLICY").get(null);
    }

    /** @param kept the addresses of a name; empty to ask the original resolver */
    void install(Function<String, Optional<HostAddresses>> kept) throws IllegalAccessException {
        installed.set(null, new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String name, LookupPolicy policy) throws UnknownHostException {
                Optional<HostAddresses> host = kept.apply(name);
                return host.isPresent() ? host.get().get().stream() : original.lookupByName(name, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return original.lookupByAddress(address);
            }
        });
    }

    /** Restores the original resolver. The process outlives the application in dev mode. */
    void uninstall() {
        try {
            installed.set(null, original);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("The constructor has opened this field", e);
        }
    }

    @Override
    public List<InetAddress> lookUp(String host) throws UnknownHostException {
        List<InetAddress> addresses =
                original.lookupByName(host, platformPolicy).toList();
        if (addresses.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return addresses;
    }

    @Override
    public void evict(String host) {
        cache.keySet().removeIf(cached -> host.equalsIgnoreCase((String) cached));
    }

    private static Field field(String name) throws ReflectiveOperationException {
        return opened(InetAddress.class.getDeclaredField(name));
    }

    private static <T extends AccessibleObject> T opened(T member) throws IllegalAccessException {
        if (!member.trySetAccessible()) {
            throw new IllegalAccessException("java.base does not open java.net");
        }
        return member;
    }
}
