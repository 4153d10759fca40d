package io.replicatedlog.sites;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.time.Clock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Exchanges reports with the nodes of the other site, and keeps the last one of each. A node that is not part of a working cluster also
 * calls its own site.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during calls.
 */
final class Contacts {

    /** A node that this one does not call, such as a read replica, is forgotten after so many periods of silence. */
    private static final int PERIODS_REMEMBERED = 60;

    private final SiteParts parts;
    private final Supplier<SiteReport> own;
    private final Listener listener;
    private final Map<Member, Contact> known = new LinkedHashMap<>();
    private final Set<Member> calling = new HashSet<>();

    /** @param failure of a call since that report */
    record Contact(Optional<SiteReport> report, long heardMs, Optional<String> failure) {

        static final Contact NONE = new Contact(Optional.empty(), Clock.LONG_AGO, Optional.empty());

        /** The report, unless a call has failed since. */
        Optional<SiteReport> working() {
            return report.filter(_ -> failure.isEmpty());
        }
    }

    /** The answer to a call that began at this time, when this node had committed that much. */
    record Answer(SiteReport report, long askedMs, long ownCommitted) {}

    /** Must not wait. */
    interface Listener {

        void answered(Answer answer);

        void heard(SiteReport report);
    }

    Contacts(SiteParts parts, Supplier<SiteReport> own, Listener listener) {
        this.parts = parts;
        this.own = own;
        this.listener = listener;
    }

    /** The nodes that are configured as the other site, or are the members there. */
    List<Member> otherSite() {
        Stream<Member> members = parts.identity().members().filter(parts.sites()::isElsewhere).stream()
                .flatMap(list -> list.list().stream());
        return Stream.concat(parts.sites().other().stream(), members).distinct().toList();
    }

    /** The other nodes of this site. */
    List<Member> ownSite() {
        Stream<Member> members =
                parts.identity().members().filter(parts.sites()::isOwn).stream().flatMap(list -> list.list().stream());
        return Stream.concat(parts.sites().own().stream(), members)
                .filter(node -> !node.equals(parts.self()))
                .distinct()
                .toList();
    }

    /** Starts the calls of one period. */
    void callAll() {
        List<Member> other = otherSite();
        other.forEach(this::callUnlessBusy);
        if (parts.isStandby()
                || parts.identity().turn() > 0 && !parts.leadership().hasPrimary()) {
            ownSite().forEach(this::callUnlessBusy);
        }
        forgetSilent(other);
    }

    private synchronized void forgetSilent(List<Member> kept) {
        long oldestMs = parts.nowMs() - PERIODS_REMEMBERED * parts.periodMs();
        known.entrySet().removeIf(one -> one.getValue().heardMs() < oldestMs && !kept.contains(one.getKey()));
    }

    void callUnlessBusy(Member node) {
        if (begin(node)) {
            call(node, Optional.empty()).whenComplete((_, _) -> end(node));
        }
    }

    private synchronized boolean begin(Member node) {
        return calling.add(node);
    }

    private synchronized void end(Member node) {
        calling.remove(node);
    }

    CompletionStage<SiteReport> call(Member node, Optional<SiteCall.Order> order) {
        return CompletableFuture.supplyAsync(own, parts.environment().calls())
                .thenCompose(sent -> {
                    long askedMs = parts.nowMs();
                    return parts.peers()
                            .apply(node)
                            .site(new SiteCall(sent, order))
                            .thenApply(report -> {
                                listener.answered(new Answer(report, askedMs, sent.committed()));
                                heard(node, report);
                                return report;
                            });
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        failed(node, failure);
                    }
                });
    }

    /** Calls the nodes of both sites, and completes with the answers that come within one period. */
    CompletionStage<List<SiteReport>> survey() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        parts.environment().scheduler().after(parts.periodMs(), () -> over.complete(null));
        return ask(Stream.concat(ownSite().stream(), otherSite().stream()), over);
    }

    /** Completes with the answers, once every call has ended. */
    CompletionStage<List<SiteReport>> askOtherSite() {
        return ask(otherSite().stream(), new CompletableFuture<>());
    }

    /** @param over ends the wait early */
    private CompletionStage<List<SiteReport>> ask(Stream<Member> nodes, CompletableFuture<Void> over) {
        List<CompletableFuture<SiteReport>> answers = nodes.map(
                        node -> call(node, Optional.empty()).toCompletableFuture())
                .toList();
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, _) -> over.complete(null));
        return over.thenApply(_ -> answers.stream()
                .filter(answer -> answer.state() == Future.State.SUCCESS)
                .map(CompletableFuture::resultNow)
                .toList());
    }

    void heard(Member node, SiteReport report) {
        put(node, new Contact(Optional.of(report), parts.nowMs(), Optional.empty()));
        listener.heard(report);
    }

    synchronized void failed(Member node, Throwable failure) {
        Contact last = of(node);
        put(node, new Contact(last.report(), last.heardMs(), Optional.of(Failure.describe(Failure.unwrap(failure)))));
    }

    private synchronized void put(Member node, Contact contact) {
        known.put(node, contact);
    }

    synchronized Contact of(Member node) {
        return known.getOrDefault(node, Contact.NONE);
    }

    /** The last reports of the nodes that have not failed since. */
    synchronized Map<Member, SiteReport> working() {
        Map<Member, SiteReport> reports = new LinkedHashMap<>();
        known.forEach((node, contact) -> contact.working().ifPresent(report -> reports.put(node, report)));
        return reports;
    }
}
