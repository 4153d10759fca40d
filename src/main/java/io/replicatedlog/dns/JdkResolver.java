package io.replicatedlog.dns;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Wraps the JDK's resolver, so that every client in this process gets the kept addresses of members. Other names pass through.
 *
 * <p>This needs reflection, because no public API does the job. Neither the JDK's HTTP client nor the REST client accepts a
 * resolver. {@code InetAddressResolverProvider} needs Java 18, and a class on the system class path. {@code
 * networkaddress.cache.stale.ttl} is missing in Java 17, and blocks a caller for each lookup that hangs. Thread-safe.
 */
final class JdkResolver implements Resolver {

    /** Java 17 has a private interface that returns arrays. Later versions have a public one that returns streams. */
    private static final boolean HAS_STREAMS = Runtime.version().feature() > 17;

    private final Field installed;
    private final Object original;
    private final Method byName;

    /** The second argument of {@link #byName}, if it has one. */
    private final Object policy;

    private final Map<?, ?> cache;

    /** @throws ReflectiveOperationException if this version of Java has other internals, or does not open {@code java.net} */
    JdkResolver() throws ReflectiveOperationException {
        cache = (Map<?, ?>) field("cache").get(null);
        if (HAS_STREAMS) {
            installed = field("resolver");
            original = opened(InetAddress.class.getDeclaredMethod("resolver")).invoke(null);
            Field platformPolicy = field("PLATFORM_LOOKUP_POLICY");
            policy = platformPolicy.get(null);
            byName = installed.getType().getMethod("lookupByName", String.class, platformPolicy.getType());
        } else {
            installed = field("nameService");
            original = installed.get(null);
            policy = null;
            byName = installed.getType().getMethod("lookupAllHostAddr", String.class);
        }
    }

    /** @param kept the addresses of a name; empty to ask the original resolver */
    void install(Function<String, Optional<HostAddresses>> kept) throws IllegalAccessException {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Optional<HostAddresses> host = method.equals(byName) ? kept.apply((String) arguments[0]) : Optional.empty();
            if (host.isEmpty()) {
                return callOriginal(method, arguments);
            }
            List<InetAddress> addresses = host.get().get();
            return HAS_STREAMS ? addresses.stream() : addresses.toArray(InetAddress[]::new);
        };
        Class<?> api = installed.getType();
        installed.set(null, Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] {api}, handler));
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
        Object found = HAS_STREAMS ? callOriginal(byName, host, policy) : callOriginal(byName, host);
        List<InetAddress> addresses = found instanceof Stream<?> stream
                ? stream.map(InetAddress.class::cast).toList()
                : List.of((InetAddress[]) found);
        if (addresses.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return addresses;
    }

    @Override
    public void evict(String host) {
        cache.keySet().removeIf(cached -> host.equalsIgnoreCase((String) cached));
    }

    private Object callOriginal(Method method, Object... arguments) throws UnknownHostException {
        method.trySetAccessible(); // the method is public, but its interface need not be
        try {
            return method.invoke(original, arguments);
        } catch (InvocationTargetException | IllegalAccessException e) {
            if (e.getCause() instanceof UnknownHostException unknown) {
                throw unknown;
            }
            throw (UnknownHostException) new UnknownHostException(String.valueOf(e.getCause())).initCause(e);
        }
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
