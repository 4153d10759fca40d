package io.replicatedlog.api;

import static io.replicatedlog.primary.ReplicationMeters.described;

import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.access.AccessRefusedException.Reason;
import io.replicatedlog.access.Caller;
import io.replicatedlog.access.TokenCheck;
import io.replicatedlog.access.TokenSettings;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.protocol.HttpClients;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.runtime.NodeThreads;
import io.replicatedlog.runtime.OnceAMinute;
import io.replicatedlog.runtime.Settings;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.DynamicFeature;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Cookie;
import jakarta.ws.rs.core.FeatureContext;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.security.Principal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Admits the requests of clients if {@code CLIENT_AUTHENTICATION=jwt}. A route needs a token with one of its
 * {@link RolesAllowed}. Only routes with {@link PermitAll} or {@link FromNodes} need none; a route without any of the
 * three is closed. Thread-safe.
 */
@Provider
@ApplicationScoped
public class ClientAccess implements DynamicFeature {

    private static final Logger LOG = Logger.getLogger(ClientAccess.class.getName());

    private static final String SCHEME = "Bearer";
    private static final long FIRST_FETCH_MS = 5_000;
    private static final int MAX_LOGGED_CHARS = 200;

    @Inject
    private NodeConfig config;

    @Inject
    private Config settings;

    @Inject
    private NodeThreads threads;

    @Inject
    private MetricRegistry registry;

    private final Map<Reason, Counter> refused = new EnumMap<>(Reason.class);

    private final OnceAMinute<Reason> logged = new OnceAMinute<>();

    private Optional<String> cookie;

    /** Set at the start, before the server accepts requests; {@code null} without client authentication. */
    private volatile TokenCheck tokens;

    void start(@Observes Startup startup) {
        for (Reason reason : Reason.values()) {
            refused.put(
                    reason,
                    registry.counter(
                            described("replicatedlog.refused.requests", "Requests that were refused for their token"),
                            new Tag("reason", reason.toString())));
        }
        if (config.access().clientAuthentication()) {
            TokenSettings given = new TokenSettings(Settings.of(settings));
            cookie = given.cookie();
            tokens = new TokenCheck(
                    given,
                    config.access().roles(),
                    () -> HttpClients.ofIssuer(config.access().tls()),
                    threads,
                    Clock.SYSTEM);
            // The ports are still closed. Without this wait, the first requests would get 503 from a node that is
            // ready.
            tokens.firstFetch()
                    .completeOnTimeout(null, FIRST_FETCH_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    @Override
    public void configure(ResourceInfo route, FeatureContext context) {
        boolean isOpen = find(route, PermitAll.class).isPresent()
                || find(route, FromNodes.class).isPresent();
        if (config.access().clientAuthentication() && !isOpen) {
            List<String> roles = find(route, RolesAllowed.class)
                    .map(allowed -> List.of(allowed.value()))
                    .orElse(List.of());
            context.register(new Gate(this, roles), Priorities.AUTHENTICATION);
        }
    }

    private static <T extends Annotation> Optional<T> find(ResourceInfo route, Class<T> type) {
        return Optional.ofNullable(route.getResourceMethod().getAnnotation(type))
                .or(() -> Optional.ofNullable(route.getResourceClass().getAnnotation(type)));
    }

    /** The filter of one route. */
    private record Gate(ClientAccess access, List<String> roles) implements ContainerRequestFilter {
        @Override
        public void filter(ContainerRequestContext request) {
            access.admit(request, roles);
        }
    }

    private void admit(ContainerRequestContext request, List<String> roles) {
        try {
            Caller caller = tokens.check(token(request));
            if (roles.stream().noneMatch(caller.roles()::contains)) {
                throw new AccessRefusedException(
                        Reason.MISSING_ROLE, "The token lacks the role " + String.join(" or ", roles), caller);
            }
            request.setSecurityContext(
                    new Admitted(caller, request.getSecurityContext().isSecure()));
        } catch (AccessRefusedException e) {
            report(request, e);
            request.abortWith(refusal(e));
        }
    }

    private String token(ContainerRequestContext request) throws AccessRefusedException {
        Optional<String> token = cookie.isPresent()
                ? Optional.ofNullable(request.getCookies().get(cookie.get())).map(Cookie::getValue)
                : Optional.ofNullable(request.getHeaderString(HttpHeaders.AUTHORIZATION))
                        .map(ClientAccess::withoutScheme);
        return token.filter(text -> !text.isEmpty())
                .orElseThrow(() -> new AccessRefusedException(
                        Reason.MISSING_TOKEN,
                        "Send a valid token: "
                                + cookie.map(name -> "Cookie: " + name + "=…").orElse("Authorization: Bearer …")));
    }

    /** A token alone counts too. Empty for another scheme. */
    private static String withoutScheme(String authorization) {
        int space = authorization.indexOf(' ');
        if (space < 0) {
            return SCHEME.equalsIgnoreCase(authorization) ? "" : authorization;
        }
        return SCHEME.equalsIgnoreCase(authorization.substring(0, space))
                ? authorization.substring(space).strip()
                : "";
    }

    /** The challenges are those of RFC 6750. */
    private static Response refusal(AccessRefusedException refusal) {
        return switch (refusal.reason()) {
            case KEYS_UNAVAILABLE -> Problem.response(ProblemType.NOT_READY, refusal.getMessage());
            case MISSING_TOKEN -> Problem.response(ProblemType.UNAUTHORIZED, refusal.getMessage());
            case MISSING_ROLE -> challenge(ProblemType.FORBIDDEN, "insufficient_scope", refusal.getMessage());
            case EXPIRED_TOKEN, INVALID_TOKEN ->
                challenge(ProblemType.UNAUTHORIZED, "invalid_token", refusal.getMessage());
        };
    }

    private static Response challenge(ProblemType type, String error, String why) {
        Response response = Problem.response(type, why);
        response.getHeaders()
                .putSingle(
                        HttpHeaders.WWW_AUTHENTICATE,
                        SCHEME + " error=\"" + error + "\", error_description=\"" + why + "\"");
        return response;
    }

    /** Senders hide refusals, so the operator must see them here. A browser's first request has no token. */
    private void report(ContainerRequestContext request, AccessRefusedException refusal) {
        refused.get(refusal.reason()).inc();
        if (refusal.reason() != Reason.MISSING_TOKEN && logged.isDue(refusal.reason())) {
            String whose = refusal.caller()
                    .map(caller ->
                            " of " + shown(caller.name()) + " " + shown(new TreeSet<>(caller.roles()).toString()))
                    .orElse("");
            LOG.warning("Refused " + request.getMethod() + " "
                    + shown(request.getUriInfo().getRequestUri().getRawPath())
                    + whose + ", " + refusal.reason() + ": " + refusal.getMessage()
                    + " (logged once a minute; replicatedlog_refused_requests_total counts all)");
        }
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS)).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    }

    private record Admitted(Caller caller, boolean isSecure) implements SecurityContext {

        @Override
        public Principal getUserPrincipal() {
            return caller;
        }

        @Override
        public boolean isUserInRole(String role) {
            return caller.roles().contains(role);
        }

        @Override
        public String getAuthenticationScheme() {
            return SCHEME;
        }
    }
}
