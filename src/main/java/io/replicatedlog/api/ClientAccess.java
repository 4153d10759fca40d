package io.replicatedlog.api;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.access.AccessRefusedException.Reason;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Revocations;
import io.replicatedlog.access.Rights;
import io.replicatedlog.access.TokenCheck;
import io.replicatedlog.access.TokenPlace;
import io.replicatedlog.access.TokenSettings;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.configuration.ServerSettings;
import io.replicatedlog.metrics.ChangingGauges;
import io.replicatedlog.peers.HttpClients;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.OnceAMinute;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.DynamicFeature;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Cookie;
import jakarta.ws.rs.core.FeatureContext;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.UriInfo;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Admits the requests of clients if {@code CLIENT_AUTHENTICATION=jwt}. A route needs a token with one of its
 * {@link RolesAllowed}, or with the roles for its {@link LimitedRoles}. Only routes with {@link PermitAll} or {@link FromNodes} need none; a route without any of the
 * three is closed. Thread-safe.
 */
@Provider
@ApplicationScoped
public class ClientAccess implements DynamicFeature {

    private static final Logger LOG = Logger.getLogger(ClientAccess.class.getName());

    private static final long FIRST_FETCH_MS = 5_000;
    private static final String ENDING = "replicatedlog.token.remaining.seconds";
    private static final long ENDING_PERIOD_MS = 5_000;

    private static final Rights NO_RIGHTS = new Rights(Set.of());

    /** The request property with the {@link Permit}. */
    private static final String PERMIT = Permit.class.getName();

    @Inject
    private NodeRules rules;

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

    private TokenPlace place;
    private Revocations revocations;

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
            TokenSettings given = new TokenSettings(ServerSettings.of(settings));
            place = given.tokenPlace();
            revocations = Revocations.follow(config.access().revokedFile(), rules::isRevokedByLog, threads);
            rules.followRevoked(revocations::fingerprint, revocations::rules);
            tokens = new TokenCheck(
                    given,
                    config.access().roles(),
                    HttpClients.ofIssuer(config.access().tls()),
                    threads,
                    Clock.SYSTEM);
            rules.followKeys(tokens::fingerprint, tokens.keysLagMs());
            ChangingGauges ending = new ChangingGauges(
                    registry, Map.of(ENDING, "The time that a token in use has left, shortly before its end"));
            threads.every(ENDING_PERIOD_MS, () -> ending.publish(endingTokens()));
            // The ports are still closed. Without this wait, the first requests would get 503 from a node that is
            // ready.
            tokens.firstFetch()
                    .completeOnTimeout(null, FIRST_FETCH_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private Map<MetricID, Number> endingTokens() {
        return tokens.endingTokens(revocations).entrySet().stream()
                .collect(Collectors.toMap(
                        token -> new MetricID(ENDING, new Tag("name", token.getKey())), Map.Entry::getValue));
    }

    @Override
    public void configure(ResourceInfo route, FeatureContext context) {
        boolean isOpen = find(route, PermitAll.class).isPresent()
                || find(route, FromNodes.class).isPresent();
        if (config.access().clientAuthentication() && !isOpen) {
            List<String> roles = find(route, RolesAllowed.class)
                    .map(allowed -> List.of(allowed.value()))
                    .orElse(List.of());
            Optional<Scope> scope = find(route, LimitedRoles.class).map(LimitedRoles::value);
            context.register(new Gate(this, roles, scope), Priorities.AUTHENTICATION);
        }
    }

    /** The permit of a request that was admitted. Must be called on the request's own thread. */
    public Permit permit(HttpServletRequest request) {
        return config.access().clientAuthentication()
                ? (Permit) Objects.requireNonNull(request.getAttribute(PERMIT), "The route has no roles")
                : Permit.OPEN;
    }

    private static <T extends Annotation> Optional<T> find(ResourceInfo route, Class<T> type) {
        return Optional.ofNullable(route.getResourceMethod().getAnnotation(type))
                .or(() -> Optional.ofNullable(route.getResourceClass().getAnnotation(type)));
    }

    /** The filter of one route. */
    private record Gate(ClientAccess access, List<String> roles, Optional<Scope> scope)
            implements ContainerRequestFilter {
        @Override
        public void filter(ContainerRequestContext request) {
            try {
                Permit permit = access.identify(request);
                if (roles.stream().noneMatch(permit.rights()::has)) {
                    requireLimited(permit, request.getUriInfo());
                }
                request.setProperty(PERMIT, permit);
            } catch (AccessRefusedException e) {
                request.abortWith(ProblemMapper.answer(e));
            }
        }

        private void requireLimited(Permit permit, UriInfo uri) {
            String unlimited = String.join(" or ", roles);
            permit.require(scope.isPresent(), unlimited);
            Rights rights = permit.rights();
            switch (scope.orElseThrow()) {
                case NO_STREAM -> permit.require(rights.hasAnyRole(), unlimited);
                case READS_SOME -> permit.require(rights.readsSome(), unlimited);
                case WRITES_SOME -> permit.require(rights.writesSome(), unlimited);
                case ERASES_SOME -> permit.require(rights.erasesSome(), unlimited);
                case READS_NAME -> permit.requireRead(name(uri, permit, rights.readsSome()));
                case WRITES_NAME -> permit.requireWrite(name(uri, permit, rights.writesSome()));
                case READS_PREFIX -> {
                    String prefix = uri.getQueryParameters().getFirst("prefix");
                    permit.require(prefix != null && (rights.readsSome() || StreamName.isPrefix(prefix)), unlimited);
                    permit.requireReadOfPrefix(StreamNames.requirePrefix(prefix));
                }
            }
        }

        /** An invalid name gets 400, unless the token has no role of this kind at all. */
        private String name(UriInfo uri, Permit permit, boolean hasSuchRole) {
            String name = uri.getPathParameters().getFirst("name");
            if (!hasSuchRole) {
                permit.require(StreamName.isValid(name), String.join(" or ", roles));
            }
            return StreamNames.require(name);
        }
    }

    /**
     * Finds the rights of a request that needs no token. An unusable token gives none, and is reported like any other, so that an expired
     * one raises an alert instead of ending all monitoring. The function works on any thread of the server.
     */
    Function<HttpServletRequest, Rights> optionalRights() {
        if (!config.access().clientAuthentication()) {
            return request -> Permit.OPEN.rights();
        }
        return request -> {
            Optional<String> token = place.find(
                    Optional.ofNullable(request.getHeader(HttpHeaders.AUTHORIZATION)),
                    name -> Stream.ofNullable(request.getCookies())
                            .flatMap(Stream::of)
                            .filter(cookie -> name.equals(cookie.getName()))
                            .map(cookie -> cookie.getValue())
                            .findFirst());
            try {
                return token.map(text -> identify(request.getMethod() + " /metrics", () -> text)
                                .rights())
                        .orElse(NO_RIGHTS);
            } catch (AccessRefusedException e) {
                return NO_RIGHTS;
            }
        };
    }

    private Permit identify(ContainerRequestContext request) {
        return identify(
                request.getMethod() + " /api" + request.getUriInfo().getPath(false),
                () -> place.token(
                        Optional.ofNullable(request.getHeaderString(HttpHeaders.AUTHORIZATION)),
                        name -> Optional.ofNullable(request.getCookies().get(name))
                                .map(Cookie::getValue)));
    }

    /** @param request for the log; a refusal may come later, on another thread */
    private Permit identify(String request, Supplier<String> token) {
        Consumer<AccessRefusedException> report = refusal -> report(request, refusal);
        Permit permit;
        try {
            permit = new Permit(tokens.check(token.get(), revocations), revocations, report);
        } catch (AccessRefusedException e) {
            report.accept(e);
            throw e;
        }
        permit.requireUnrevoked();
        return permit;
    }

    /** Senders hide refusals, so the operator must see them here. A browser's first request has no token. */
    private void report(String request, AccessRefusedException refusal) {
        refused.get(refusal.reason()).inc();
        if (refusal.reason() != Reason.MISSING_TOKEN && logged.isDue(refusal.reason())) {
            String whose = refusal.caller()
                    .map(caller -> " of " + caller.name() + " " + LogText.of(new TreeSet<>(caller.roles()).toString())
                            + " from " + caller.rolesClaim())
                    .orElse("");
            LOG.warning("Refused " + LogText.of(request) + whose + ", " + refusal.reason() + ": " + refusal.getMessage()
                    + " (logged once a minute; replicatedlog_refused_requests_total counts all)");
        }
    }
}
