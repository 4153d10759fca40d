package io.replicatedlog.client.internal.http;

import java.net.ConnectException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says why a node has not answered, and what to do. The JDK distinguishes several failures only by its messages. */
public final class NoAnswer {

    public static final String TIME_OUT = "no answer in time (check the network, and the load of that machine)";

    private static final int MAX_CAUSES = 20;

    /** @param sign in the classes or the messages of a failure and its causes */
    private record Fault(Pattern sign, String line) {
        Fault(String sign, String line) {
            this(Pattern.compile(sign), line);
        }
    }

    private static final List<Fault> FAULTS = List.of(
            new Fault("UnresolvedAddressException|UnknownHostException", "unknown host (check the name in the URL)"),
            new Fault("TimeoutException|timed out", TIME_OUT),
            new Fault("No route to host|is unreachable", "no route to the host (check the network)"),
            new Fault(
                    ConnectException.class.getName(), "connection refused (check that the server runs, and its port)"),
            new Fault(
                    "validity check failed|CertificateExpired|CertificateNotYetValid",
                    "its certificate has expired or is not valid yet (renew it, or correct the clocks)"),
            new Fault(
                    "No subject alternative|No name matching",
                    "its certificate is for another host (call a name that it has, or add this name to it)"),
            new Fault(
                    "PKIX path building failed|does not chain with any|signature check failed",
                    "its certificate is from an unknown authority (name that authority in REPLICATEDLOG_CACERT)"),
            new Fault("(?i)unrecognized (SSL message|record version)", "the port has no TLS (use http://)"),
            new Fault(
                    "received no bytes|Invalid status line|parsing HTTP/1.1 status line",
                    "the connection ended without an answer (a port with TLS needs https://)"));

    private NoAnswer() {}

    public static String cause(Throwable thrown) {
        Throwable failure = unwrap(thrown);
        String causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(Throwable::toString)
                .collect(Collectors.joining("\n"));
        return FAULTS.stream()
                .filter(fault -> fault.sign().matcher(causes).find())
                .map(Fault::line)
                .findFirst()
                .orElseGet(failure::toString);
    }

    public static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
