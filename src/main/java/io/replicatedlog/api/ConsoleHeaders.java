package io.replicatedlog.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;

/**
 * Restricts the console to GET and HEAD, and adds security headers: no content from other hosts, and no framing by
 * other pages.
 */
@WebFilter(urlPatterns = {"/", "/index.html", ConsoleHeaders.DESCRIPTION, "/console/*", "/webjars/*"})
public class ConsoleHeaders extends HttpFilter {
    private static final long serialVersionUID = 1L;

    /** The page with Swagger UI, whose style sheet contains its icons. */
    static final String DESCRIPTION = "/api.html";

    private static final List<String> READS = List.of("GET", "HEAD");

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        boolean hasIcons = DESCRIPTION.equals(request.getServletPath());
        response.setHeader("Content-Security-Policy", hasIcons ? POLICY.replace("img-src", "img-src data:") : POLICY);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Referrer-Policy", "no-referrer");
        response.setHeader("Cache-Control", "no-cache");
        if (READS.contains(request.getMethod())) {
            chain.doFilter(request, response);
        } else {
            response.setHeader("Allow", String.join(", ", READS));
            response.sendError(HttpServletResponse.SC_METHOD_NOT_ALLOWED);
        }
    }
}
