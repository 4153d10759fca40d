package io.replicatedlog.calls;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The usual failures of a connection, each with its cause and its remedy. Each client has the same words; {@code FailedConnectionsIT}
 * compares all with the manual. The JDK distinguishes several of these failures only by its messages.
 */
public enum ConnectionFault {
    UNKNOWN_HOST(
            "unknown host (check the name in the URL)",
            is(UnknownHostException.class).or(is(UnresolvedAddressException.class))),
    TIME_OUT(
            "no answer in time (check the network, and the load of that machine)",
            says("onnect(ion)? timed out")
                    .or(failure -> failure.getClass().getName().endsWith("TimeoutException"))),
    NO_ROUTE(
            "no route to the host (check the network)",
            is(NoRouteToHostException.class).or(says("is unreachable"))),
    REFUSED("connection refused (check that the server runs, and its port)", is(ConnectException.class)),
    NOT_VALID_NOW(
            "its certificate has expired or is not valid yet (renew it, or correct the clocks)",
            is(CertificateExpiredException.class)
                    .or(is(CertificateNotYetValidException.class))
                    .or(says("validity check failed"))),
    WRONG_NAME(
            "its certificate is for another host (call a name that it has, or add this name to it)",
            says("No subject alternative|No name matching|hostname wrong|n't match (any of the subject|common name)")),
    UNKNOWN_AUTHORITY(
            "its certificate is from an unknown authority (name that authority in %s)",
            says("PKIX path building failed|does not chain with any|signature check failed")),
    NO_TLS("the port has no TLS (use http://)", says("(?i)unrecognized SSL message|Unrecognized record version")),
    CLOSED(
            "the connection ended without an answer (a port with TLS needs https://)",
            says("Unexpected end of file from server|failed to respond|Invalid Http response|received no bytes"));

    private static final int MAX_CAUSES = 20;

    private final String line;
    private final Predicate<Throwable> sign;

    ConnectionFault(String line, Predicate<Throwable> sign) {
        this.line = line;
        this.sign = sign;
    }

    private static Predicate<Throwable> is(Class<? extends Throwable> type) {
        return type::isInstance;
    }

    private static Predicate<Throwable> says(String words) {
        Pattern pattern = Pattern.compile(words);
        return failure -> pattern.matcher(String.valueOf(failure.getMessage())).find();
    }

    /**
     * @param authorities the option or setting that names the trusted authorities
     * @return empty for an unusual failure
     */
    public static Optional<String> describe(Throwable failure, String authorities) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        return Stream.of(values())
                .filter(fault -> causes.stream().anyMatch(fault.sign))
                .findFirst()
                .map(fault -> fault.line.replace("%s", authorities));
    }

    @Override
    public String toString() {
        return line;
    }

    /** Returns whether a description proves that a server runs at the called address. */
    public static boolean showsRunningServer(String description) {
        return description.startsWith("its certificate ") || description.equals(NO_TLS.line);
    }
}
