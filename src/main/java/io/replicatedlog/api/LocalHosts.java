package io.replicatedlog.api;

import io.replicatedlog.configuration.Loopback;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.settings.NodeConfig;
import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Rejects a foreign {@code Host} at a node that serves only its own machine. A web page reaches a local port by pointing its own name at
 * 127.0.0.1 (DNS rebinding), and the browser then sends that name.
 */
@WebFilter(urlPatterns = "/*", asyncSupported = true)
public class LocalHosts extends HttpFilter {
    private static final long serialVersionUID = 1L;

    private final boolean isLocalOnly;

    @Inject
    public LocalHosts(NodeConfig config) {
        isLocalOnly = config.access().isLocalOnly();
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (isLocalOnly && isForeign(request.getHeader("Host"))) {
            Problem.of(
                            ProblemType.FORBIDDEN,
                            "This node accepts only localhost or a loopback address as its Host. For other names, "
                                    + Loopback.REMEDY)
                    .writeTo(response);
        } else {
            chain.doFilter(request, response);
        }
    }

    /** @param host {@code null} for a client of HTTP/1.0, which no browser is */
    private static boolean isForeign(String host) {
        if (host == null) {
            return false;
        }
        int port = host.lastIndexOf(':');
        return !Loopback.isHost(port > host.lastIndexOf(']') ? host.substring(0, port) : host);
    }
}
