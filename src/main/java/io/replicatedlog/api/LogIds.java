package io.replicatedlog.api;

import io.replicatedlog.election.FirstCopy;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.Place;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.NameBinding;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Adds the id of the log to the answer to a read, and refuses a read that expects another log, or a {@link Place} that this one does not
 * continue. Thread-safe. */
@Provider
@LogIds.Checked
@ApplicationScoped
public class LogIds implements ContainerRequestFilter {

    public static final String HEADER = "Log-Id";

    /** Counts without the header, which {@code EventSource} cannot send. */
    public static final String PARAMETER = "logId";

    private static final Pattern ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** The request property with the check of {@link #repeatedCheck}. */
    private static final String CHECK = LogIds.class.getName();

    /** Marks a resource that reads the log. */
    @NameBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Checked {}

    /** Marks a method whose default level is {@code linearizable}. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Linearizable {}

    @Context
    private ResourceInfo resource;

    /** Looked up at the first request: the platform creates filters before the node has opened its storage. */
    @Inject
    private Instance<IdentityStore> identities;

    @Inject
    private Instance<NodeConfig> configs;

    private volatile IdentityStore identity;
    private volatile NodeConfig config;

    @Context
    private HttpServletResponse response;

    @Override
    public void filter(ContainerRequestContext request) {
        // Set on the servlet's response, to which server-sent events are written.
        present().ifPresentOrElse(id -> response.setHeader(HEADER, id.toString()), this::refuseIfLogIsMissing);
        if (FirstCopy.isUnfinishedAt(identity.load(), config.sites())) { // a part would pass for the whole log
            throw new BadRequestProblem(ProblemType.NOT_READY, FirstCopy.NOT_READY);
        }
        String header = request.getHeaderString(HEADER);
        Optional<UUID> expected =
                parse(header == null ? request.getUriInfo().getQueryParameters().getFirst(PARAMETER) : header);
        place(request.getHeaderString(Place.HEADER))
                .<Runnable>map(place -> () -> place.requireIn(withLog()))
                .or(() -> expected.map(id -> () -> require(id)))
                .ifPresent(check -> {
                    if (!isLinearizable(request)) {
                        check.run();
                    }
                    request.setProperty(CHECK, check);
                });
    }

    /** With this setting, a log is known to exist elsewhere. An empty answer would say that its streams are empty. */
    private void refuseIfLogIsMissing() {
        if (config.forbidsEmptyLog()) {
            throw new BadRequestProblem(
                    ProblemType.NOT_READY,
                    "This node has no log, and " + NodeConfig.NO_NEW_LOG + " forbids a new one; read at another node");
        }
    }

    /** Such a read is checked after its confirmation: this node may be the one that has the replaced log. */
    private boolean isLinearizable(ContainerRequestContext request) {
        String level = request.getUriInfo().getQueryParameters().getFirst("level");
        return level == null
                ? resource.getResourceMethod().isAnnotationPresent(Linearizable.class)
                : Query.isLinearizable(level);
    }

    /** The check of a request, to run after each wait. */
    public static Runnable repeatedCheck(HttpServletRequest request) {
        return request.getAttribute(CHECK) instanceof Runnable check ? check : () -> {};
    }

    /**
     * @param value {@code null} for none
     * @throws BadRequestProblem if the value is not an id
     */
    public static Optional<UUID> parse(String value) {
        if (value != null && !ID.matcher(value.strip()).matches()) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "Send one Log-Id: the value of that header in an earlier answer, a UUID");
        }
        return Optional.ofNullable(value).map(String::strip).map(UUID::fromString);
    }

    /**
     * @param value {@code null} for none
     * @throws BadRequestProblem if the value is not a place
     */
    public static Optional<Place> place(String value) {
        try {
            return Optional.ofNullable(value).map(Place::parse);
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    Place.HEADER + " must be the offset at which you continue, a slash and the Log-Id, optionally after"
                            + " the value of Log-Forks and a comma");
        }
    }

    private Identity withLog() {
        return Optional.of(identity.load())
                .filter(node -> node.currentEpoch().isPresent())
                .orElseThrow(() -> new BadRequestProblem(
                        ProblemType.NOT_READY, "This node does not know the id of its log yet; try again in a moment"));
    }

    private void require(UUID expected) {
        UUID present = withLog().currentEpoch().orElseThrow().logId();
        if (!present.equals(expected)) {
            throw new OtherLogException(expected, present);
        }
    }

    private Optional<UUID> present() {
        if (identity == null) {
            config = configs.get();
            identity = identities.get();
        }
        return identity.load().currentEpoch().map(Epoch::logId);
    }
}
