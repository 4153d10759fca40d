package io.replicatedlog.sites;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * The answers of both sites to an operator's command, and what they allow.
 *
 * @param answers with this node's own report
 * @param lastHeard gives the last report of a node that does not answer now
 */
record SiteSurvey(
        Sites sites, SiteReport self, List<SiteReport> answers, Function<Member, Optional<SiteReport>> lastHeard) {

    List<SiteReport> ofOwnSite() {
        return answers.stream()
                .filter(report -> sites.own().contains(report.sender()))
                .toList();
    }

    List<Member> silent() {
        return sites.own().stream()
                .filter(node ->
                        answers.stream().noneMatch(report -> report.sender().equals(node)))
                .toList();
    }

    int majority() {
        return Quorum.majority(sites.own().size());
    }

    /** This site as a list of members. Only the storages that have existed by now are sure to have lost nothing of the new turn. */
    Map<Member, Optional<UUID>> ids() {
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        sites.own().forEach(node -> ids.put(node, lastHeard.apply(node).map(SiteReport::node)));
        ofOwnSite().forEach(report -> ids.put(report.sender(), Optional.of(report.node())));
        return ids;
    }

    /** The members at another site whose log is related to this one, and not known to be over. */
    List<SiteReport> activeElsewhere(Copy own) {
        return answers.stream()
                .filter(report -> report.isMember() && !sites.own().contains(report.sender()))
                .filter(report -> report.copy()
                        .filter(theirs -> own.sharedWith(theirs).isPresent()
                                && (!theirs.logId().equals(own.logId())
                                        || theirs.members().turn()
                                                >= own.members().turn()))
                        .isPresent())
                .toList();
    }

    /** The newest log and turn at this site. A fork that has had no primary counts only if there is nothing else. */
    Optional<Copy> newest() {
        List<Copy> settled = ofOwnSite().stream()
                .filter(report -> !report.isMember()
                        || report.copy().orElseThrow().members().hasHadPrimary())
                .flatMap(report -> report.copy().stream())
                .toList();
        List<Copy> logs = settled.isEmpty()
                ? ofOwnSite().stream().flatMap(report -> report.copy().stream()).toList()
                : settled;
        return logs.stream()
                .filter(log -> logs.stream()
                        .noneMatch(
                                other -> other.lineage().forkFrom(log.logId()).isPresent()))
                .max(Comparator.comparing(log -> log.members().version()));
    }

    /** A node of this site that has won or followed an election in the newest turn. */
    Optional<SiteReport> elected(Copy newest) {
        return ofOwnSite().stream()
                .filter(report -> report.isMember() && report.isOf(newest.logId()) && report.isAtLeast(Grade.WHOLE))
                .filter(report -> report.copy()
                        .map(Copy::members)
                        .filter(list -> list.hasHadPrimary()
                                && list.turn() >= newest.members().turn())
                        .isPresent())
                .findFirst();
    }

    /** The node of this site with the most entries of a log. */
    SiteReport longest(Copy newest) {
        return ofOwnSite().stream()
                .filter(report -> report.isOf(newest.logId())
                        || report.copy()
                                .filter(fork ->
                                        fork.lineage().forkFrom(newest.logId()).isPresent())
                                .isPresent())
                .max(Comparator.comparingLong(SiteReport::committed)
                        .thenComparing(report -> report.isAtLeast(Grade.CAUGHT_UP)))
                .orElseThrow();
    }

    /** The list for a takeover. It outranks every turn that a node has named. */
    Members successors() {
        return answers.stream()
                .flatMap(report -> report.copy().stream())
                .map(Copy::members)
                .max(Comparator.comparingInt(Members::turn))
                .orElseThrow()
                .succeededBy(ids());
    }
}
