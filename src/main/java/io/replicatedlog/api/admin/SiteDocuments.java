package io.replicatedlog.api.admin;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.sites.SiteCommands;
import io.replicatedlog.sites.SiteState;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/** The JSON documents about sites. */
public final class SiteDocuments {

    private SiteDocuments() {}

    /** Both sites, in the state of the cluster. */
    @JsonbPropertyOrder({"role", "lagSeconds", "problem", "other"})
    public record StateDocument(String role, Double lagSeconds, String problem, List<OtherNodeDocument> other) {}

    /** A node of the other site, as it has last reported. */
    @JsonbPropertyOrder({"url", "role", "committed", "lagSeconds", "problem"})
    public record OtherNodeDocument(URI url, String role, Long committed, Double lagSeconds, String problem) {}

    /** The result of a command. */
    @JsonbPropertyOrder({"changed", "logId", "fork", "nodes", "silent"})
    public record ChangeDocument(
            boolean changed, String logId, LastForkDocument fork, List<OwnNodeDocument> nodes, List<URI> silent) {}

    /** Where a log has left its parent, and the time of their last common entry. */
    @JsonbPropertyOrder({"logId", "offset", "lastAt"})
    public record LastForkDocument(String logId, long offset, String lastAt) {}

    /** A node of this site, with its backups of entries beyond a fork. */
    @JsonbPropertyOrder({"url", "saved"})
    public record OwnNodeDocument(URI url, List<String> saved) {}

    static StateDocument of(SiteState state) {
        return new StateDocument(
                state.role().name(),
                seconds(state.lagMs()),
                state.problem().orElse(null),
                state.other().stream()
                        .map(node -> new OtherNodeDocument(
                                node.member().url(),
                                node.role().map(SiteState.Role::name).orElse(null),
                                node.report().map(SiteReport::committed).orElse(null),
                                seconds(node.lagMs()),
                                node.problem().orElse(null)))
                        .toList());
    }

    private static Double seconds(OptionalLong ms) {
        return ms.isPresent() ? ms.getAsLong() / 1_000.0 : null;
    }

    static ChangeDocument of(SiteCommands.Outcome outcome) {
        return new ChangeDocument(
                outcome.isChanged(),
                outcome.logId().toString(),
                outcome.fork()
                        .map(fork -> new LastForkDocument(
                                fork.parent().toString(),
                                fork.offset(),
                                fork.lastMs().isPresent()
                                        ? Instant.ofEpochMilli(fork.lastMs().getAsLong())
                                                .toString()
                                        : null))
                        .orElse(null),
                outcome.nodes().stream()
                        .map(node -> new OwnNodeDocument(node.sender().url(), node.saved()))
                        .toList(),
                outcome.silent().stream().map(Member::url).toList());
    }
}
