package io.replicatedlog.dns;

import static java.util.stream.Collectors.toSet;

import io.replicatedlog.time.Clock;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The {@link HostAddresses} of each other member that has a host name in its URL. Thread-safe. */
public final class MemberAddresses {

    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

    private final Map<String, HostAddresses> hosts = new ConcurrentHashMap<>();
    private final Executor executor;
    private final Clock clock;

    /** @param executor runs lookups, which may block */
    MemberAddresses(Executor executor, Clock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    /** Starts a lookup of each of these members, and forgets all others. Does not block. */
    void refresh(List<URI> members, Resolver resolver) {
        Set<String> names = members.stream()
                .map(url -> key(url.getHost()))
                .filter(host -> !IP_ADDRESS.matcher(host).matches())
                .collect(toSet());
        hosts.keySet().retainAll(names);
        for (String name : names) {
            hosts.computeIfAbsent(name, any -> new HostAddresses(name, resolver, executor, clock))
                    .refresh();
        }
    }

    /** Empty for a name that is not a member's. */
    Optional<HostAddresses> of(String host) {
        return Optional.ofNullable(hosts.get(key(host)));
    }

    /**
     * Makes a call of the JDK's HTTP client, which connects only to the first address of a name. If that fails, the call is repeated
     * with each other address, and later calls begin with the one that worked. Cancelling the result cancels the call.
     */
    public <T> CompletableFuture<T> callAny(URI member, Supplier<CompletableFuture<T>> call) {
        Optional<HostAddresses> host =
                of(member.getHost()).filter(named -> named.known().size() > 1);
        if (host.isEmpty()) {
            return call.get();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(host.get(), host.get().known().size(), call, result);
        return result;
    }

    private static <T> void attempt(
            HostAddresses host, int attempts, Supplier<CompletableFuture<T>> call, CompletableFuture<T> result) {
        InetAddress first = host.known().get(0);
        CompletableFuture<T> sent = call.get();
        result.whenComplete((response, failure) -> sent.cancel(true));
        sent.whenComplete((response, failure) -> {
            boolean isUnreachable = hasNotConnected(failure);
            if (isUnreachable) {
                host.skip(first);
            }
            if (isUnreachable && attempts > 1 && !result.isDone()) {
                attempt(host, attempts - 1, call, result);
            } else if (failure == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Returns whether a call of the JDK's HTTP client has failed before it could send anything. */
    public static boolean hasNotConnected(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
    }

    private static String key(String host) {
        return host.toLowerCase(Locale.ROOT);
    }
}
